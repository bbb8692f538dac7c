/** The parts of every list of links, in the sidebar and on pages. */
import type { ComponentProps, ReactNode } from 'react'
import { Link } from 'wouter'
import { useText } from '../app/language/language.tsx'
import css from './row.module.css'

interface RowProps extends Omit<ComponentProps<'a'>, 'ref'> {
  href: string
  name: ReactNode
  icon?: ReactNode
  /** Stands at the end of the first line: a date, a count or small icons. */
  aside?: ReactNode
  current?: boolean | undefined
  /** For a list that is a page's content. */
  large?: boolean
}

/** A link with a name. `children` are further lines. */
export function Row({ name, icon, aside, current, large, className = '', children, ...link }: RowProps) {
  // The browser scrolls to a fragment itself.
  const Anchor = link.href.startsWith('#') ? 'a' : Link
  return (
    <Anchor
      className={`${css.row} ${className}`}
      aria-current={current ? 'page' : undefined}
      data-large={large || undefined}
      {...link}
    >
      {icon}
      <span className={css.lines}>
        <span className={css.name} dir="auto">
          {name}
        </span>
        {aside && <small className={css.aside}> {aside}</small>}
        {children}
      </span>
    </Anchor>
  )
}

/** One more line of a row. `label` is in the app's language. The text has its own direction, so it is cut at its own end. */
export const RowLine = ({ label, children }: { label?: ReactNode; children: ReactNode }) => (
  <span className={css.line}>
    {label && <b>{label} </b>}
    <span dir="auto">{children}</span>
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
