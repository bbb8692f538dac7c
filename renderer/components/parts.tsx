/** Layout components for settings-style pages. */
import { createContext, type ReactNode, use, useId } from 'react'
import { PageHead } from './page.tsx'
import css from './parts.module.css'
import { Row } from './row.tsx'

/** A page with a title, description and sections. */
export const Page = ({ title, lead, children }: { title: string; lead?: ReactNode; children: ReactNode }) => (
  <div className={css.page}>
    <PageHead title={title} lead={lead} />
    {children}
  </div>
)

/** True inside another section, where a heading ranks one level lower. */
export const NestedSections = createContext(false)

export function PageSection({ title, children }: { title: string; children: ReactNode }) {
  const heading = useId()
  const Heading = use(NestedSections) ? 'h3' : 'h2'
  return (
    <section className={css.part} aria-labelledby={heading}>
      <Heading id={heading}>{title}</Heading>
      {children}
    </section>
  )
}

export const Facts = ({ children }: { children: ReactNode }) => <dl className={css.facts}>{children}</dl>

/** A label and value. `more` adds an explanation. */
export const Fact = ({ name, children, more }: { name: string; children: ReactNode; more?: ReactNode }) => (
  <div className={css.fact}>
    <dt>{name}</dt>
    <dd>
      {children}
      {more && <p className={css.more}>{more}</p>}
    </dd>
  </div>
)

/** A list of named items with actions. */
export const Entries = ({ children }: { children: ReactNode }) => <ul className={css.entries}>{children}</ul>

/** A list item with a name, badges (`own`, `state`), details and actions. */
export const Entry = (props: {
  name: ReactNode
  own?: string | false
  state?: string | false
  actions?: ReactNode
  children?: ReactNode
}) => (
  <li className={css.entry}>
    <Row
      wrap
      name={
        <>
          <bdi>{props.name}</bdi>
          {props.own && <span className={css.own}>{props.own}</span>}
          {props.state && <span className={css.state}>{props.state}</span>}
        </>
      }
      actions={props.actions ?? null}
    >
      <span className={css.told}>{props.children}</span>
    </Row>
  </li>
)
/** A detail line of an item. */
export const EntryFact = ({ children }: { children: ReactNode }) => <span className={css.more}>{children}</span>

/** A row of buttons. */
export const Actions = ({ children }: { children: ReactNode }) => <div className={css.actions}>{children}</div>
/** Muted helper text. */
export const HelpText = ({ children }: { children: ReactNode }) => <p className={css.soft}>{children}</p>
