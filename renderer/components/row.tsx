/** The parts of every list's rows, in the sidebar, on pages and in dialogs. */

import type { ComponentProps, ElementType, HTMLAttributes, ReactNode } from 'react'
import { Link } from 'wouter'
import { dirOf } from '../../node-core/text/direction.ts'
import { useText } from '../app/language/language.tsx'
import { DotSeparated } from './dotted.tsx'
import { Highlighted } from './highlighted.tsx'
import css from './row.module.css'

export interface RowProps extends HTMLAttributes<HTMLElement> {
  href?: string | undefined
  /** The element of a row that has no `href`. */
  as?: 'div' | 'button'
  name: ReactNode
  icon?: ReactNode
  /** Stands at the end of the first line: a date, a count or small icons. */
  aside?: ReactNode
  /** A result's source and date, in place of `aside`. On a phone they get their own line. */
  facts?: ComponentProps<typeof DotSeparated>['facts']
  current?: boolean | undefined
  /** For a list that is a page's content. */
  large?: boolean
  /** For a name that must be read whole. It then has the page's direction. */
  wrap?: boolean
  /** Buttons and badges. They stand beside the link, or below it if there is no room. */
  actions?: ReactNode
}

/** A link, button, option or plain entry with a name. `children` are further lines. */
export function Row(props: RowProps) {
  const { as = 'div', name, icon, aside, facts, current, large, wrap, actions, className = '', children, ...link } = props
  // The browser scrolls to a fragment itself.
  const Tag: ElementType = link.href === undefined ? as : link.href.startsWith('#') ? 'a' : Link
  const row = (
    <Tag
      className={`${css.row} ${className}`}
      aria-current={current ? 'page' : undefined}
      data-large={large || undefined}
      data-wrap={wrap || undefined}
      {...link}
    >
      {icon}
      <span className={css.lines}>
        <span className={css.name} dir={wrap ? undefined : 'auto'}>
          {name}
        </span>
        {aside && <small className={css.aside}> {aside}</small>}
        {facts && (
          <small className={css.facts}>
            <DotSeparated facts={facts} />
          </small>
        )}
        {children}
      </span>
    </Tag>
  )
  if (actions === undefined) return row
  return (
    <div className={css.withActions}>
      {row}
      <div className={css.actions}>{actions}</div>
    </div>
  )
}

/** One more line of a row. `label` is in the app's language. The text has its own direction, so it is cut at its own end. */
export const RowLine = ({ label, children }: { label?: ReactNode; children: ReactNode }) => (
  <span className={css.line}>
    {label && <b>{label} </b>}
    <span dir="auto">{children}</span>
  </span>
)

/** A line of facts, in the page's direction. */
export const RowFacts = (facts: ComponentProps<typeof DotSeparated>) => (
  <small className={css.line}>
    <span>
      <DotSeparated {...facts} />
    </span>
  </small>
)

/** A passage with its matches marked. It wraps, because one line would often cut off the match. */
export const RowSnippet = (snippet: ComponentProps<typeof Highlighted>) => (
  <span className={css.snippet} dir={dirOf(snippet.text)}>
    <Highlighted {...snippet} />
  </span>
)

export function Count({ unread = 0 }: { unread: number | undefined }) {
  const text = useText()
  if (unread === 0) return null
  return (
    <b className={css.count}>
      {unread > 99 ? '99+' : unread}
      <span className="visually-hidden"> {text('chat.unread')}</span>
    </b>
  )
}

/** A list's name, followed by its buttons. With `h1`, the list is the page. */
export const ListHeading = ({
  as: Heading = 'h2',
  name,
  children,
}: {
  as?: 'h1' | 'h2'
  name: ReactNode
  children?: ReactNode
}) => (
  <div className={css.heading}>
    <Heading>{name}</Heading>
    {children}
  </div>
)
