import { NoteEditor } from '../../components/forms/note-editor.tsx'
import type { Note, Target } from '../../queries/library/notes.ts'
import { useRowActions } from './actions.ts'
import { useAnnounce } from './announce.tsx'
import { useReaderConversation } from './conversation-context.ts'

/** A note editor bound to the open conversation. */
export function NoteField(props: { target: Target; note?: Note; label?: string; focusKey?: object }) {
  const { closeEditor } = useRowActions()
  return <NoteEditor {...props} conversation={useReaderConversation()} close={closeEditor} announce={useAnnounce()} />
}
