import { Inbox, type LucideIcon } from 'lucide-react'
import type { ReactNode } from 'react'
import css from './empty.module.css'

interface EmptyProps {
  title: string
  icon?: LucideIcon
  children?: ReactNode
  actions?: ReactNode
}

/** An empty state with an explanation and actions. */
export const Empty = ({ title, icon: Icon = Inbox, children, actions }: EmptyProps) => (
  <div className={css.empty}>
    <Icon size={24} aria-hidden />
    <h2>{title}</h2>
    {children && <p>{children}</p>}
    {actions && <div className={css.actions}>{actions}</div>}
  </div>
)
