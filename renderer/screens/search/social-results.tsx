/** Results outside the library: posts, replies, chat messages and people. */

import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import { shownTitle } from '../../../node-core/text/shown-title.ts'
import { useNow } from '../../app/clock.tsx'
import { useText } from '../../app/language/language.tsx'
import { formatWhen } from '../../components/format/day.ts'
import { Highlighted } from '../../components/highlighted.tsx'
import { Avatar } from '../../components/social/person.tsx'
import type { Hit } from '../../queries/library/search.ts'
import css from './search.module.css'
import { socialAddressOf } from './social-address.ts'
import { socialSnippet } from './social-snippet.ts'

interface SocialResultsProps {
  hits: readonly Hit[]
  opened(id: string): void
  /** Called when the arrow keys move past the first or the last result. */
  leave(direction: 'up' | 'down'): void
}

export function SocialResults({ hits, opened, leave }: SocialResultsProps) {
  const text = useText()
  const intl = useIntl()
  const now = useNow(60_000)
  function onKeyDown(event: React.KeyboardEvent<HTMLElement>): void {
    const row = event.currentTarget.parentElement
    const down = event.key === 'ArrowDown'
    if (!down && event.key !== 'ArrowUp') return
    event.preventDefault()
    const next = (down ? row?.nextElementSibling : row?.previousElementSibling)?.querySelector('a')
    if (next) next.focus()
    else leave(down ? 'down' : 'up')
  }
  return (
    <ul className={css.list} aria-label={text('search.social')} data-social>
      {hits.map(({ social, kind, time, snippet, meaning }) => {
        if (!social || kind === 'message' || kind === 'title' || kind === 'note') return null
        const { id, person, title } = social
        const facts = [
          meaning && text('search.meaning'),
          text(`search.kind.${kind}`),
          title && title !== person.name && person.name,
          time && formatWhen(time, now, intl),
        ]
        return (
          <li key={id} className={css.social}>
            <Avatar person={person} size="small" />
            <Link href={socialAddressOf(social)} className={css.hit} onClick={() => opened(id)} onKeyDown={onKeyDown}>
              <span className={css.title} dir="auto">
                {title ? shownTitle(title) : person.name}
              </span>
              <span className={css.facts}>
                {[...facts.filter(Boolean).entries()].map(([index, fact]) => (
                  <span key={index}>
                    <bdi>{fact}</bdi>
                  </span>
                ))}
              </span>
              <span className={css.snippet} dir="auto">
                <Highlighted {...(kind === 'person' ? snippet : socialSnippet(snippet, title, text('places.formula')))} />
              </span>
            </Link>
          </li>
        )
      })}
    </ul>
  )
}
