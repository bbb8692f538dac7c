import { Pencil, Trash2 } from 'lucide-react'
import { useRef, useState } from 'react'
import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { type ConversationId, unitPattern } from '../../../node-core/contract/ids.ts'
import { useNow } from '../../app/clock.tsx'
import { useText } from '../../app/language/language.tsx'
import { IconButton } from '../../components/button.tsx'
import { Markdown } from '../../components/content/markdown/markdown.tsx'
import { formatWhen } from '../../components/format/day.ts'
import { NoteEditor } from '../../components/forms/note-editor.tsx'
import { useToast } from '../../components/overlays/toasts.tsx'
import { useSummary } from '../../queries/library/conversations.ts'
import { useTitle } from '../../queries/library/first-words.ts'
import type { Note, Target } from '../../queries/library/notes.ts'
import { DeleteNote } from './delete-note.tsx'
import css from './notes.module.css'

const hour = 3_600_000

/** A note with its target and actions. */
export function NoteItem({ note, isFound }: { note: Note; isFound: boolean }) {
  const text = useText()
  const intl = useIntl()
  const now = useNow(hour)
  const toast = useToast()
  const [editing, setEditing] = useState(false)
  const [asked, setAsked] = useState(false)
  const edit = useRef<HTMLButtonElement>(null)
  const close = (returns = true) => {
    setEditing(false)
    // The button remounts on the next frame.
    if (returns) requestAnimationFrame(() => edit.current?.focus())
  }
  return (
    <li className={css.note} aria-current={isFound || undefined}>
      {editing ? (
        <NoteEditor note={note} close={close} announce={(words) => toast({ words })} />
      ) : (
        <Markdown text={note.text} id={note.id} />
      )}
      <div className={css.foot}>
        <span className={css.about}>
          {note.target ? <About target={note.target} /> : <span>{text('notes.alone')}</span>}
          <time dateTime={new Date(note.updated).toISOString()}>{formatWhen(note.updated, now, intl)}</time>
        </span>
        {!editing && (
          <span className={css.actions}>
            <IconButton ref={edit} label={text('reader.note.edit')} onClick={() => setEditing(true)}>
              <Pencil size={16} aria-hidden />
            </IconButton>
            <IconButton label={text('reader.note.delete')} onClick={() => setAsked(true)}>
              <Trash2 size={16} aria-hidden />
            </IconButton>
          </span>
        )}
      </div>
      {asked && (
        <DeleteNote
          note={note}
          title={text('reader.note.delete.title')}
          action={text('reader.delete.confirm')}
          close={() => setAsked(false)}
        >
          {text('reader.note.delete.text')}
        </DeleteNote>
      )}
    </li>
  )
}

/** Links to the note's target. */
function About({ target }: { target: Target }) {
  const conversation = target.split('-')[0] as ConversationId
  const text = useText()
  const { data, error } = useSummary(conversation)
  const title = useTitle(conversation, data?.title)
  const unit = target === conversation ? undefined : unitPattern.test(target) ? target : `${target}-0`
  if (isVivimError(error, 'not-found')) return <span>{text('notes.orphaned')}</span>
  return (
    <Link href={unit ? `/c/${conversation}?unit=${unit}` : `/c/${conversation}`} dir="auto">
      {data ? title : text('notes.conversation')}
    </Link>
  )
}
