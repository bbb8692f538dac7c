/** Tabs and lists that the social screens share. */
import type { ReactNode } from 'react'
import { useText } from '../../app/language/language.tsx'
import type { Pages } from '../../queries/social.ts'
import { Button } from '../button.tsx'
import { Loading } from '../loading.tsx'
import { ErrorNotice } from '../notice.tsx'
import css from './social.module.css'

/** Switches between the lists of a screen. */
export function Tabs<Id extends string>(props: {
  tabs: readonly (readonly [id: Id, name: string, count?: number | undefined])[]
  chosen: Id
  choose(id: Id): void
}) {
  return (
    <div className={css.tabs}>
      {props.tabs.map(([id, name, count]) => (
        <button key={id} type="button" aria-pressed={id === props.chosen} onClick={() => props.choose(id)}>
          {name} {count ? <span className={css.soft}>{count}</span> : null}
        </button>
      ))}
    </div>
  )
}

/** Stands in for data that is loading or failed to load. */
export const Pending = ({ error }: { error: unknown }) => (error ? <ErrorNotice error={error} /> : <Loading />)

export function PagedList<Item>({
  pages: { items, error, more },
  empty,
  children,
}: {
  pages: Pages<Item>
  empty?: ReactNode
  children: (item: Item) => ReactNode
}) {
  const text = useText()
  if (!items) return <Pending error={error} />
  if (items.length === 0 && !more) return empty
  return (
    <div className={css.stack}>
      {items.map(children)}
      {more && <Button onClick={more}>{text('social.more')}</Button>}
    </div>
  )
}
