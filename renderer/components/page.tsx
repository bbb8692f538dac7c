import type { ReactNode } from 'react'
import css from './page.module.css'

/** A single-column screen. `back` links to its parent. */
export const Page = ({ back, children }: { back?: ReactNode; children: ReactNode }) => (
  <div className={css.page}>
    {back && <div className={css.back}>{back}</div>}
    {children}
  </div>
)

/** A screen's title and one-line description. */
export const PageHead = ({ title, lead }: { title: string; lead?: ReactNode }) => (
  <header className={css.head}>
    <h1>{title}</h1>
    {lead && <p>{lead}</p>}
  </header>
)
