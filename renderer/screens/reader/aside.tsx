import { Pencil, Trash2, X } from 'lucide-react'
import { useState } from 'react'
import { useIntl } from 'react-intl'
import { useText } from '../../app/language/language.tsx'
import { IconButton } from '../../components/button.tsx'
import { Markdown } from '../../components/content/markdown/markdown.tsx'
import type { Note, Target } from '../../queries/library/notes.ts'
import type { Unit } from '../../queries/library/units.ts'
import { PassageReply } from '../feed/passage-reply.tsx'
import { TagLink } from '../library/tag-link.tsx'
import { DeleteNote } from '../notes/delete-note.tsx'
import { type Editor, useRowActions } from './actions.ts'
import css from './aside.module.css'
import { useRepliesTo } from './friends-replies.tsx'
import { TagField } from './header/tag-field.tsx'
import { NoteField } from './note-field.tsx'

/** A unit's notes, tags and friends' replies, in the margin or below it. A message's first unit also shows the message's. */
export function Aside(props: {
  unit: Unit
  notes: readonly Note[]
  messageNotes: readonly Note[]
  tags: readonly string[]
  messageTags: readonly string[]
  editor: Editor | undefined
}) {
  const { unit, notes, messageNotes, tags, messageTags, editor } = props
  const text = useText()
  const replies = useRepliesTo(unit)
  if (replies.length + notes.length + messageNotes.length + tags.length + messageTags.length === 0 && !editor) return null
  const adding = editor?.kind === 'note' && !editor.note ? editor : undefined
  return (
    <aside className={css.aside} aria-label={text('reader.aside')}>
      <Tags tags={messageTags} target={unit.message} />
      <Tags tags={tags} target={unit.id} />
      {editor?.kind === 'tag' && <TagField targets={[editor.target]} />}
      {[...messageNotes, ...notes].map((note) => (
        <NoteCard key={note.id} note={note} editing={editor?.kind === 'note' && editor.note?.id === note.id} />
      ))}
      {replies.map((reply) => (
        <PassageReply key={reply.id} reply={reply} />
      ))}
      {adding && <NoteField target={adding.target} focusKey={adding} />}
    </aside>
  )
}

/** A target's tags. `imported` tags cannot be removed. */
export function Tags({ tags, target, imported = [] }: { tags: readonly string[]; target: Target; imported?: readonly string[] }) {
  const text = useText()
  const { untag } = useRowActions()
  if (tags.length + imported.length === 0) return null
  return (
    <ul className={css.tags} aria-label={text('reader.tags')}>
      {tags.map((tag) => (
        <li key={tag} className={css.tag}>
          <TagLink tag={tag} target={target} />
          <button type="button" aria-label={text('reader.tag.remove', { tag })} onClick={() => untag(target, tag)}>
            <X size={12} aria-hidden />
          </button>
        </li>
      ))}
      {imported.map((tag) => (
        <li key={tag} className={css.tag} data-imported>
          <TagLink tag={tag} target={target} />
        </li>
      ))}
    </ul>
  )
}

/** A note with inline editing and deletion. */
export function NoteCard({ note, editing }: { note: Note; editing: boolean }) {
  const text = useText()
  const intl = useIntl()
  const { write } = useRowActions()
  const [asking, setAsking] = useState(false)
  if (editing && note.target) return <NoteField target={note.target} note={note} />
  return (
    <div className={css.note}>
      <Markdown text={note.text} id={note.id} />
      <div className={css.foot}>
        <time dateTime={new Date(note.updated).toISOString()}>{intl.formatDate(note.updated, { dateStyle: 'medium' })}</time>
        {note.target && (
          <IconButton label={text('reader.note.edit')} onClick={() => note.target && write(note.target, note)}>
            <Pencil size={16} aria-hidden />
          </IconButton>
        )}
        <IconButton label={text('reader.note.delete')} onClick={() => setAsking(true)}>
          <Trash2 size={16} aria-hidden />
        </IconButton>
      </div>
      {asking && (
        <DeleteNote
          note={note}
          title={text('reader.note.delete.title')}
          action={text('reader.note.delete')}
          close={() => setAsking(false)}
        >
          {text('reader.note.delete.text')}
        </DeleteNote>
      )}
    </div>
  )
}
