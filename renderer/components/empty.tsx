import type { ReactNode } from 'react'
import css from './empty.module.css'

/** An empty state with an explanation and actions. */
export const Empty = ({ title, children, actions }: { title: string; children?: ReactNode; actions?: ReactNode }) => (
  <div className={css.empty}>
    <h2>{title}</h2>
    {children && <p>{children}</p>}
    {actions && <div className={css.actions}>{actions}</div>}
  </div>
)
