import { Archive, Ellipsis, Lock, Square, SquareCheck, Star } from 'lucide-react'
import { memo } from 'react'
import { useIntl } from 'react-intl'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import type { Snippet } from '../../../node-core/text/strip-markdown.ts'
import { useText } from '../../app/language/language.tsx'
import { DotSeparated } from '../../components/dotted.tsx'
import { conversationLength } from '../../components/format/conversation-length.ts'
import { formatWhen } from '../../components/format/day.ts'
import { sourceName } from '../../components/format/source-name.ts'
import { Highlighted } from '../../components/highlighted.tsx'
import { OutcomeLine } from '../../components/outcome-line.tsx'
import { Row, RowSnippet } from '../../components/row.tsx'
import { useSummary } from '../../queries/library/conversations.ts'
import { useTitle } from '../../queries/library/first-words.ts'
import { readableSnippet, replaced } from '../search/readable-snippet.ts'
import type { Entry } from './entries.ts'
import css from './library.module.css'

export interface RowProps {
  readonly entry: Entry
  readonly now: number
  /** Whether a date heading already shows the year. */
  readonly grouped: boolean
  /** A large row has a line of facts. In the sidebar they are its tooltip. */
  readonly large: boolean
  /** Whether this conversation is open in the reader. */
  readonly open: boolean
  /** Whether this row is the tab stop. */
  readonly active: boolean
  readonly onActive: (id: ConversationId) => void
  /** Undefined outside selection mode. */
  readonly selected: boolean | undefined
  readonly onSelect: (id: ConversationId, on: boolean) => void
  /** Selects the rows up to this one. Undefined in a list without selection. */
  readonly onRange: ((id: ConversationId) => void) | undefined
  readonly onTag: ((tag: string) => void) | undefined
  readonly onMenu: (entry: Entry, button: HTMLElement) => void
}

/** One conversation in the list. */
export const ConversationRow = memo(function ConversationRow(props: RowProps) {
  // Even a disabled query doubles a row's cost, so only rows without a summary use one.
  return props.entry.summary || props.entry.matched ? <LoadedRow {...props} /> : <FoundRow {...props} />
})

/** Fetches the summary for a hit in a title. */
function FoundRow(props: RowProps) {
  const { data: summary } = useSummary(props.entry.id)
  return <LoadedRow {...props} entry={{ ...props.entry, summary }} />
}

/** A row has room for few words, so they start shortly before the first match. */
function fromFirstMark(snippet: Snippet): Snippet {
  const space = snippet.text.lastIndexOf(' ', (snippet.marks[0]?.[0] ?? 0) - 16)
  return space > 0 ? replaced(snippet, 0, space + 1, '… ') : snippet
}

const FirstWords = ({ id }: { id: ConversationId }) => useTitle(id, null)

function LoadedRow({ entry, now, grouped, large, open, active, onActive, onMenu, selected, onSelect, onRange, onTag }: RowProps) {
  const text = useText()
  const intl = useIntl()
  const { title, summary } = entry
  const selecting = selected !== undefined
  const Box = selected ? SquareCheck : Square
  const facts = [
    entry.time !== null && formatWhen(entry.time, now, intl, !grouped),
    sourceName(entry.source, text),
    summary !== undefined && conversationLength(summary, text),
    Boolean(summary?.projectId) && (summary?.projectName ?? text('projects.unnamed')),
    summary?.uploadedBy && text('tokens.uploaded-by', { name: summary.uploadedBy.name }),
  ]
  const factsText = facts.filter(Boolean).join(' · ')
  return (
    <>
      <Row
        href={entry.href}
        large={large}
        title={large ? undefined : `${title ?? ''}\n${factsText}`.trim()}
        icon={selecting && <Box size={16} aria-hidden />}
        name={
          title ? (
            <Highlighted text={title} marks={entry.marks} />
          ) : (
            <i>
              <FirstWords id={entry.id} />
            </i>
          )
        }
        aside={
          summary &&
          (summary.private || summary.archived || summary.starred || summary.tags.length > 0) && <Signs summary={summary} />
        }
        data-conversation={entry.id}
        tabIndex={active ? 0 : -1}
        current={open}
        onFocus={() => onActive(entry.id)}
        {...(selecting && { role: 'checkbox', 'aria-checked': selected })}
        onKeyDown={(event) => {
          if (!selecting || event.key !== ' ') return
          event.preventDefault()
          if (event.shiftKey && onRange) onRange(entry.id)
          else onSelect(entry.id, !selected)
        }}
        // The link does not call `onClick` for a Shift-click, so the click is captured here.
        onClickCapture={(event) => {
          if (!event.shiftKey || !onRange) return
          event.preventDefault()
          getSelection()?.removeAllRanges()
          onRange(entry.id)
        }}
        onClick={(event) => {
          const tag = (event.target as Element).getAttribute('data-tag')
          if (selecting) onSelect(entry.id, !selected)
          else if (tag && onTag) onTag(tag)
          // No navigation follows that would hand the keys to the reader.
          else if (open && !event.ctrlKey && !event.metaKey && !event.shiftKey)
            document.querySelector<HTMLElement>('[data-text]')?.focus()
          else return
          event.preventDefault()
        }}
      >
        {entry.snippet ? (
          <RowSnippet {...fromFirstMark(readableSnippet(entry.snippet, text('places.formula')))} />
        ) : (
          <OutcomeLine conversation={entry.id} source={entry.source} />
        )}
        <span className={large ? css.facts : 'visually-hidden'}>{large ? <DotSeparated facts={facts} /> : factsText}</span>
      </Row>
      <button
        type="button"
        className={css.more}
        tabIndex={-1}
        aria-label={text('library.actions')}
        title={text('library.actions')}
        onClick={(event) => onMenu(entry, event.currentTarget)}
      >
        <Ellipsis size={16} aria-hidden />
      </button>
    </>
  )
}

function Signs({ summary }: { summary: NonNullable<Entry['summary']> }) {
  const text = useText()
  return (
    <>
      {summary.private && <Lock size={12} role="img" aria-label={text('projects.rule.private')} />}
      {summary.archived && <Archive size={12} role="img" aria-label={text('library.is-archived')} />}
      {summary.starred && <Star size={12} fill="currentColor" role="img" aria-label={text('library.is-starred')} />}
      {summary.tags.map((tag) => (
        <bdi key={tag} className={css.tag} data-tag={tag}>
          {tag}
        </bdi>
      ))}
    </>
  )
}
