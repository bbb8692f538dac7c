import { useEffect, useRef, useState } from 'react'
import { notes } from '../../../node-core/contract/api/library/notes.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useText } from '../../app/language/language.tsx'
import { lazyComponent } from '../../app/lazy-component.tsx'
import { type DraftChange, withoutSaved } from '../../queries/drafts.ts'
import { type Note, type Target, useShowNote, useWriteNote } from '../../queries/library/notes.ts'
import { useWrite } from '../../queries/write.ts'
import { Button } from '../button.tsx'
import { ErrorNotice } from '../notice.tsx'
import type { TextHandle } from '../text-editor/text-editor.tsx'
import { PlainForm } from './form.tsx'
import css from './note-editor.module.css'

const editor = lazyComponent(() => import('../text-editor/text-editor.tsx'))

export interface NoteEditorProps {
  /** The target of a new note. */
  readonly target?: Target
  /** The draft of a new note. */
  readonly draft?: { readonly text: string; change(next: DraftChange): void } | undefined
  /** The existing note to edit. */
  readonly note?: Note
  readonly label?: string
  /** A new value moves focus back into an editor that is already open. */
  readonly focusKey?: object
  /** The conversation whose notes are listed. Omit for all notes. */
  readonly conversation?: ConversationId
  /** `returns`: whether to restore focus. False if the user has moved on. */
  close(returns?: boolean): void
  /** Reports an outcome, even after the editor has closed. */
  announce(words: string): void
}

/** Creates or edits a note. Edits to an existing note sync live across devices. */
export function NoteEditor({ target, draft, note: given, label, focusKey, conversation, close, announce }: NoteEditorProps) {
  const text = useText()
  const writeNote = useWriteNote()
  const show = useShowNote(conversation)
  // Pin the initial note, because edits come back as new props.
  const [note] = useState(given)
  const handle = useRef<TextHandle>(null)
  const form = useRef<HTMLFormElement>(null)
  useEffect(() => {
    if (focusKey) handle.current?.focus()
  }, [focusKey])
  const cancel = () => {
    handle.current?.takeBack()
    draft?.change('')
    close()
  }
  const write = useWrite(
    async (call, written: string) => {
      if (!note || !handle.current?.isLive())
        return await writeNote(call, { target, note, text: note?.edits ? written.trimEnd() || ' ' : written.trim() })
      await handle.current.save()
      return await call(notes['notes.get'], { note: note.id })
    },
    {
      answered(saved, written) {
        show(saved)
        draft?.change(withoutSaved(written))
        // If the user moved on during the save, do not steal focus or close a different editor.
        if (form.current) close(document.activeElement === document.body || form.current.contains(document.activeElement))
      },
    },
  )
  const save = () => {
    const field = handle.current
    if (!field || write.isPending) return
    const words = field.text().trim()
    // Emptying a passage takes it out.
    if (!words && !note?.edits) return cancel()
    if (words === note?.text && !field.isLive()) return close()
    void write.run(field.text())
  }
  const gone = () => {
    announce(text('reader.note.gone'))
    close()
  }
  return (
    <PlainForm ref={form} className={css.editor} onSubmit={save}>
      <editor.Part
        meanwhile={<div className={css.waiting}>{note?.text}</div>}
        handle={handle}
        label={label ?? text('reader.note')}
        onSave={save}
        onCancel={cancel}
        onGone={gone}
        {...(note ? { note } : { initialText: draft?.text ?? '', onText: (words: string) => draft?.change(words) })}
      />
      <ErrorNotice error={write.error} />
      <div className={css.actions}>
        <Button kind="quiet" type="submit" aria-busy={write.isPending}>
          {text('reader.save')}
        </Button>
        <Button kind="quiet" className={css.cancel} onClick={cancel}>
          {text('app.cancel')}
        </Button>
      </div>
    </PlainForm>
  )
}
