import { memo } from 'react'
import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import { shownMarkedTitle, shownTitle } from '../../../node-core/text/shown-title.ts'
import { useText } from '../../app/language/language.tsx'
import { formatWhen } from '../../components/format/day.ts'
import { sourceName } from '../../components/format/source-name.ts'
import { Highlighted } from '../../components/highlighted.tsx'
import { addressOf, type Line } from './hit-groups.ts'
import { readableSnippet } from './readable-snippet.ts'
import css from './search.module.css'

interface ResultProps {
  readonly line: Line
  readonly at: number
  /** Whether to say that the conversation lacks a word. */
  readonly isPartial: boolean
  readonly now: number
  readonly active: boolean
  readonly expanded: boolean
  readonly expand: (key: string) => void
  readonly onFocus: () => void
  readonly opened: () => void
}

/** A search result with title, metadata and snippet. */
export function Result({ line, at, isPartial, now, active, expanded, expand, onFocus, opened }: ResultProps) {
  const text = useText()
  const { found, hit, first } = line
  const { conversation } = found
  const more = found.passages - 1 - found.also.length
  const address = addressOf(conversation, hit)
  const body = <Body line={line} now={now} isPartial={isPartial} expanded={expanded} />
  const focus = { 'data-line': at, 'tabIndex': active ? 0 : -1, onFocus }
  return (
    <article data-first={first || undefined}>
      {address ? (
        <Link href={address} className={css.hit} onClick={opened} {...focus}>
          {body}
        </Link>
      ) : (
        // Standalone notes have no page to link to.
        <div className={css.hit} {...focus}>
          {body}
        </div>
      )}
      {first && more > 0 && (
        <button
          type="button"
          className={css.expand}
          tabIndex={active ? 0 : -1}
          aria-expanded={expanded}
          onClick={() => expand(found.key)}
        >
          {text(expanded ? 'search.fewer' : 'search.more', { count: more })}
        </button>
      )}
    </article>
  )
}

/** The results before stay on the screen while the user types, and must cost nothing then. */
const Body = memo(function Body({
  line,
  now,
  isPartial,
  expanded,
}: Pick<ResultProps, 'line' | 'now' | 'isPartial' | 'expanded'>) {
  const text = useText()
  const { found, hit, first } = line
  const { conversation } = found
  return (
    <>
      {first && (
        <span className={css.title} dir="auto">
          {found.title ? (
            <Highlighted {...shownMarkedTitle(found.title)} />
          ) : (
            shownTitle(
              conversation?.title ??
                found.social?.title ??
                found.social?.person.name ??
                text(conversation ? 'library.untitled' : 'search.note-alone'),
            )
          )}
        </span>
      )}
      <Facts line={line} now={now} isPartial={isPartial} />
      {[hit ?? [], first && !expanded ? found.also : []].flat().map(({ message, note, snippet }) => (
        <span key={message ?? note} className={css.snippet} dir="auto">
          <Highlighted {...readableSnippet(snippet, text('places.formula'))} />
        </span>
      ))}
    </>
  )
})

function Facts({ line: { found, hit, first }, now, isPartial }: Pick<ResultProps, 'line' | 'now' | 'isPartial'>) {
  const text = useText()
  const intl = useIntl()
  const time = hit ? hit.time : found.time
  const facts = [
    first && found.meaning ? text('search.meaning') : first && isPartial && text('search.partial'),
    found.social && text('search.related.by', { name: found.social.person.name }),
    first && found.conversation ? sourceName(found.conversation.source, text) : undefined,
    hit?.kind === 'note' && found.conversation ? text('search.note') : undefined,
    hit?.role ? text(`library.role.${hit.role}`) : undefined,
    time === null ? undefined : formatWhen(time, now, intl),
  ]
  return (
    <span className={css.facts}>
      {facts.filter(Boolean).map((fact) => (
        <span key={String(fact)}>{fact}</span>
      ))}
    </span>
  )
}
