/** Results outside the library: posts, replies, chat messages and people. */

import { useIntl } from 'react-intl'
import { shownTitle } from '../../../node-core/text/shown-title.ts'
import { useNow } from '../../app/clock.tsx'
import { useText } from '../../app/language/language.tsx'
import { formatWhen } from '../../components/format/day.ts'
import { Row, RowSnippet } from '../../components/row.tsx'
import { Avatar } from '../../components/social/people/person.tsx'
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
          time !== null && formatWhen(time, now, intl),
        ]
        return (
          <li key={id}>
            <Row
              large
              href={socialAddressOf(social)}
              className={css.hit}
              icon={<Avatar person={person} size="small" />}
              name={title ? shownTitle(title) : person.name}
              facts={facts}
              onClick={() => opened(id)}
              onKeyDown={onKeyDown}
            >
              <RowSnippet {...(kind === 'person' ? snippet : socialSnippet(snippet, title, text('places.formula')))} />
            </Row>
          </li>
        )
      })}
    </ul>
  )
}
