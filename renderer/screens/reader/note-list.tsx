import { useIntl } from 'react-intl'
import { stripMarkdown } from '../../../node-core/text/strip-markdown.ts'
import { useText } from '../../app/language/language.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Row, RowFacts } from '../../components/row.tsx'
import { type Note, type Target, useNotes } from '../../queries/library/notes.ts'
import { useReaderConversation } from './conversation-context.ts'
import css from './note-list.module.css'

/** The conversation's notes, most recently changed first, linked to their targets. */
export function NoteList({ go }: { go: (target: Target) => void }) {
  const text = useText()
  const conversation = useReaderConversation()
  const { data: all, error, refetch } = useNotes(conversation)
  const notes = all?.filter(({ edits }) => !edits)
  if (error && !notes) return <ErrorNotice error={error} again={() => void refetch()} />
  if (!notes) return null
  if (notes.length === 0) return <p className={css.none}>{text('reader.notes.none')}</p>
  return (
    <ul className={css.list}>
      {notes.map((note) => (
        <li key={note.id}>
          <NoteLink note={note} whole={note.target === conversation} go={go} />
        </li>
      ))}
    </ul>
  )
}

function NoteLink({ note, whole, go }: { note: Note; whole: boolean; go: (target: Target) => void }) {
  const text = useText()
  const intl = useIntl()
  return (
    <Row
      as="button"
      wrap
      name={
        <span className={css.words} dir="auto">
          {stripMarkdown({ text: note.text, marks: [] }).text}
        </span>
      }
      onClick={() => note.target && go(note.target)}
    >
      <RowFacts facts={[intl.formatDate(note.updated, { dateStyle: 'medium' }), whole && text('reader.notes.whole')]} />
    </Row>
  )
}
