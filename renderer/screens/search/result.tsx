import { useMemo } from 'react'
import { type IntlShape, useIntl } from 'react-intl'
import { shownMarkedTitle, shownTitle } from '../../../node-core/text/shown-title.ts'
import { type Text, useText } from '../../app/language/language.tsx'
import { formatWhen } from '../../components/format/day.ts'
import { sourceName } from '../../components/format/source-name.ts'
import { Highlighted } from '../../components/highlighted.tsx'
import { Row, RowSnippet } from '../../components/row.tsx'
import { withPart } from '../../components/social/parts/parts.ts'
import { PartCheckbox, type PartSelection } from '../../components/social/parts/selection-bar.tsx'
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
  readonly selection: PartSelection | undefined
}

/** A search result with title, metadata and snippet. */
export function Result({ line, at, isPartial, now, active, expanded, expand, onFocus, opened, selection }: ResultProps) {
  const text = useText()
  const { found, hit, first } = line
  const intl = useIntl()
  const more = found.passages - 1 - found.also.length
  // Earlier results stay on the screen while the user types, so they are formatted only once.
  const content = useMemo(
    () => ({
      name: line.first && titleOf(line, text),
      facts: factsOf({ line, now, isPartial }, text, intl),
      children: [line.hit ?? [], line.first && !expanded ? line.found.also : []]
        .flat()
        .map(({ message, note, snippet }) => (
          <RowSnippet key={message ?? note} {...readableSnippet(snippet, text('places.formula'))} />
        )),
    }),
    [line, now, isPartial, expanded, text, intl],
  )
  // A match in a message selects that message, and a match in the title selects the whole conversation, as “Select all” does.
  const isWhole = selection?.parts.some(([id]) => id === found.conversation?.id)
  const item = found.conversation && (hit && !isWhole ? hit.message : found.conversation.id)
  return (
    <article data-first={first || undefined} data-selecting={selection !== undefined || undefined}>
      {selection && item && (
        <PartCheckbox
          part={[item]}
          selection={selection}
          name={hit?.snippet.text ?? found.conversation?.title ?? ''}
          isNumbered={item !== found.conversation?.id}
          tabIndex={active ? 0 : -1}
        />
      )}
      <Row
        large
        className={css.hit}
        data-line={at}
        tabIndex={active ? 0 : -1}
        onFocus={onFocus}
        href={addressOf(found.conversation, hit)}
        onClick={opened}
        onKeyDown={(event) => {
          if (event.key !== ' ' || !selection || !item) return
          event.preventDefault()
          selection.change(withPart(selection.parts, [item], !selection.parts.some(([id]) => id === item)))
        }}
        {...content}
      />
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

function titleOf({ found: { title, conversation, social } }: Line, text: Text) {
  if (title) return <Highlighted {...shownMarkedTitle(title)} />
  return shownTitle(
    conversation?.title ?? social?.title ?? social?.person.name ?? text(conversation ? 'library.untitled' : 'search.note-alone'),
  )
}

function factsOf({ line, now, isPartial }: Pick<ResultProps, 'line' | 'now' | 'isPartial'>, text: Text, intl: IntlShape) {
  const { found, hit, first } = line
  const time = hit ? hit.time : found.time
  return [
    first && found.meaning ? text('search.meaning') : first && isPartial && text('search.partial'),
    found.social && text('search.related.by', { name: found.social.person.name }),
    first && found.conversation ? sourceName(found.conversation.source, text) : undefined,
    hit?.kind === 'note' && found.conversation ? text('search.note') : undefined,
    hit?.role ? text(`library.role.${hit.role}`) : undefined,
    time === null ? undefined : formatWhen(time, now, intl),
  ]
}
