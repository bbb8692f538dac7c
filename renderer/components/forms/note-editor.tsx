import { useEffect, useRef, useState } from 'react'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useText } from '../../app/language/language.tsx'
import { lazyComponent } from '../../app/lazy-component.tsx'
import { type DraftChange, withoutSaved } from '../../queries/drafts.ts'
import { type Note, type Target, useNoteSaved, useWriteNote } from '../../queries/library/notes.ts'
import { Button } from '../button.tsx'
import { errorText } from '../notice.tsx'
import type { TextHandle } from '../text-editor/text-editor.tsx'
import { handleSubmit } from './handle-submit.ts'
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
  const write = useWriteNote(conversation)
  const saved = useNoteSaved(conversation)
  // Pin the initial note, because edits come back as new props.
  const [note] = useState(given)
  const [failed, setFailed] = useState<unknown>()
  const [busy, setBusy] = useState(false)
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
  const save = () => {
    const field = handle.current
    if (!field || busy) return
    const written = field.text()
    const words = written.trim()
    if (!words) return cancel()
    if (words === note?.text && !field.isLive()) return close()
    setBusy(true)
    const done =
      note && field.isLive()
        ? field.save().then(() => saved(note))
        : write.mutateAsync({ ...(target ? { target } : {}), text: words, ...(note ? { note } : {}) })
    // If the user moved on during the save, do not steal focus or close a different editor.
    const leave = () => {
      if (form.current) close(document.activeElement === document.body || form.current.contains(document.activeElement))
    }
    const kept = () => {
      draft?.change(withoutSaved(written))
      leave()
    }
    done.then(kept, (error: unknown) => {
      if (!form.current) return announce(errorText(error, text))
      setFailed(error)
      setBusy(false)
    })
  }
  const gone = () => {
    announce(text('reader.note.gone'))
    close()
  }
  return (
    <form ref={form} className={css.editor} onSubmit={handleSubmit(save)}>
      <editor.Part
        meanwhile={<div className={css.waiting}>{note?.text}</div>}
        handle={handle}
        label={label ?? text('reader.note')}
        onSave={save}
        onCancel={cancel}
        onGone={gone}
        {...(note ? { note } : { initialText: draft?.text ?? '', onText: (words: string) => draft?.change(words) })}
      />
      {failed !== undefined && <p role="alert">{errorText(failed, text)}</p>}
      <div className={css.actions}>
        <Button kind="quiet" type="submit" disabled={busy}>
          {text('reader.save')}
        </Button>
        <Button kind="quiet" className={css.cancel} onClick={cancel}>
          {text('app.cancel')}
        </Button>
      </div>
    </form>
  )
}
