import { type ReactElement, type ReactNode, useState } from 'react'
import type { ConversationId } from '../../../../node-core/contract/ids.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { useTitle } from '../../../queries/library/first-words.ts'
import css from './home.module.css'

const STEP = 20

interface ListProps {
  first: number
  layout: 'cards' | 'rows' | 'passages' | 'hints' | 'groups'
  /** Loads more items. */
  more?: (() => void) | undefined
  children: readonly ReactElement[]
}

/** Shows its `first` items, and more on request. */
export function ShortList({ first, layout, more, children: items }: ListProps) {
  const text = useText()
  const [shown, setShown] = useState(first)
  function showMore(): void {
    setShown(shown + STEP)
    if (shown + STEP > items.length) more?.()
  }
  const left = items.length - shown
  return (
    <>
      <ul className={css[layout]}>
        {items.slice(0, shown).map((item) => (
          <li key={item.key}>{item}</li>
        ))}
      </ul>
      {(left > 0 || more) && (
        <Button kind="quiet" className={css.more} onClick={showMore}>
          {more || left > STEP ? text('reader.outline.more') : text('library.home.more', { count: left })}
        </Button>
      )}
    </>
  )
}

/** A list on the home. Without items, it is left out. `action` stands beside its title. */
export function Section({
  title,
  action,
  children: items,
  ...list
}: Omit<ListProps, 'children'> & { title: string; action?: ReactNode; children: readonly ReactElement[] | undefined }) {
  if (!items?.length) return null
  return (
    <section className={css.section} aria-label={title}>
      <header>
        <h2>{title}</h2>
        {action}
      </header>
      <ShortList {...list}>{items}</ShortList>
    </section>
  )
}

export const TitleOf = ({ conversation, title }: { conversation: ConversationId; title: string | null }) =>
  useTitle(conversation, title)
