import { useEffect, useId, useRef, useState } from 'react'
import { useIntl } from 'react-intl'
import { related } from '../../node-core/contract/api/social/related.ts'
import type { ConversationId } from '../../node-core/contract/ids.ts'
import { shownTitle } from '../../node-core/text/shown-title.ts'
import { useNow } from '../app/clock.tsx'
import { useText } from '../app/language/language.tsx'
import { useRead } from '../queries/api.ts'
import { formatWhen } from './format/day.ts'
import { sourceName } from './format/source-name.ts'
import css from './related.module.css'
import { Row, RowFacts } from './row.tsx'

/** Its place must be in view for this long, so that someone who only passes through starts no search. */
const delayMs = 1000

type RelatedProps = ({ conversation: ConversationId } | { post: string }) & { compact?: boolean }

/** Conversations on the same subject. Shows nothing while it waits, if there are none, or if the search fails. */
export function Related({ compact, ...subject }: RelatedProps) {
  const text = useText()
  const intl = useIntl()
  const now = useNow(60_000)
  const heading = useId()
  const [enabled, setEnabled] = useState(false)
  const place = useRef<HTMLDivElement>(null)
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined
    const watch = new IntersectionObserver((entries) => {
      clearTimeout(timer)
      if (entries.at(-1)?.isIntersecting) timer = setTimeout(() => setEnabled(true), delayMs)
    })
    if (place.current) watch.observe(place.current)
    return () => {
      watch.disconnect()
      clearTimeout(timer)
    }
  }, [])
  const { data, error } = useRead(related['related.list'], subject, { enabled })
  if (error || !data?.items.length) return <div ref={place} />
  return (
    <div ref={place} className={css.related} data-compact={compact || undefined}>
      <h2 id={heading}>{text('search.related')}</h2>
      <ul aria-labelledby={heading}>
        {data.items.map(({ conversation, post, title, time, words }) => {
          const facts = [
            post && text('search.related.by', { name: post.author.name }),
            conversation && sourceName(conversation.source, text),
            time !== null && formatWhen(time, now, intl),
            words.join(', '),
          ]
          return (
            <li key={post?.id ?? conversation?.id}>
              <Row
                href={post ? `/post/${post.id}` : `/c/${conversation?.id}`}
                name={shownTitle(title ?? text('library.untitled'))}
              >
                <RowFacts facts={facts} />
              </Row>
            </li>
          )
        })}
      </ul>
    </div>
  )
}
