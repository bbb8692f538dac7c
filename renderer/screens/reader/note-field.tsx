import { NoteEditor } from '../../components/forms/note-editor.tsx'
import { useNoteDrafts } from '../../queries/library/note-drafts.ts'
import type { Note, Target } from '../../queries/library/notes.ts'
import { useRowActions } from './actions.ts'
import { useAnnounce } from './announce.tsx'
import { useReaderConversation } from './conversation-context.ts'

/** A note editor bound to the open conversation. */
export function NoteField(props: { target: Target; note?: Note; label?: string; focusKey?: object }) {
  const { closeEditor } = useRowActions()
  const conversation = useReaderConversation()
  const { texts, change } = useNoteDrafts(conversation)
  const draft = props.note ? undefined : { text: texts?.[props.target] ?? '', change: change.bind(null, props.target) }
  return <NoteEditor {...props} draft={draft} conversation={conversation} close={closeEditor} announce={useAnnounce()} />
}
