import type { RefObject } from 'react'
import { useFocusFallback } from '../../../components/hooks/use-focus-fallback.ts'
import type { Conversation } from '../../../queries/library/conversation.ts'
import type { Editor } from '../actions.ts'
import css from '../aside.module.css'
import { NoteCard, Tags } from '../aside.tsx'
import { NoteField } from '../note-field.tsx'
import type { Annotations } from '../use-annotations.ts'
import { TagField } from './tag-field.tsx'

/** Conversation-level notes and tags, including imported tags. */
export function HeadAnnotations(props: {
  conversation: Conversation
  annotations: Annotations
  editor: Editor | undefined
  /** Receives focus when the focused element is removed. */
  title: RefObject<HTMLElement | null>
}) {
  const { conversation, annotations, editor, title } = props
  const kept = useFocusFallback(title)
  const own = annotations.tagsOn(conversation.id)
  const imported = conversation.tags.filter((tag) => !own.includes(tag))
  const notes = annotations.notesOn(conversation.id)
  const here = editor?.target === conversation.id ? editor : undefined
  if (own.length + imported.length + notes.length === 0 && !here) return null
  return (
    <div className={css.head} {...kept}>
      <Tags tags={own} target={conversation.id} imported={imported} />
      {here?.kind === 'tag' && <TagField targets={[here.target]} />}
      {notes.map((note) => (
        <NoteCard key={note.id} note={note} editing={here?.kind === 'note' && here.note?.id === note.id} />
      ))}
      {here?.kind === 'note' && !here.note && <NoteField target={here.target} focusKey={here} />}
    </div>
  )
}
