import { useRef } from 'react'
import { notes } from '../../../node-core/contract/api/library/notes.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { LimitNote } from '../../components/forms/fields.tsx'
import { PlainForm } from '../../components/forms/form.tsx'
import { limitOf } from '../../components/forms/limits.ts'
import css from '../../components/forms/note-editor.module.css'
import { ErrorNotice } from '../../components/notice.tsx'
import { joinLines, useSavedDraft, withoutSaved } from '../../queries/drafts.ts'
import { useWriteNote } from '../../queries/library/notes.ts'
import { useWrite } from '../../queries/write.ts'

/** A new-note form. Ctrl/⌘ Enter saves. */
export function NoteForm() {
  const text = useText()
  const [value = '', setValue] = useSavedDraft('note', joinLines)
  const words = value.trim()
  const field = useRef<HTMLTextAreaElement>(null)
  const writeNote = useWriteNote()
  const write = useWrite((call, written: string) => writeNote(call, { text: written.trim() }), {
    answered: (_, written) => setValue(withoutSaved(written)),
  })
  return (
    <PlainForm className={css.editor} busy={words === ''} onSubmit={() => write.run(value)}>
      <textarea
        ref={field}
        dir="auto"
        rows={2}
        autoComplete="off"
        aria-label={text('reader.note')}
        placeholder={text('reader.note')}
        value={value}
        onChange={(event) => setValue(event.target.value)}
        onKeyDown={(event) => {
          if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey)) return
          event.preventDefault()
          event.currentTarget.form?.requestSubmit()
        }}
      />
      <LimitNote field={field} limit={limitOf(notes['notes.create'], 'text')} />
      <ErrorNotice error={write.error} />
      <div className={css.actions}>
        <Button kind="quiet" type="submit" disabled={words === ''} aria-busy={write.isPending}>
          {text('reader.save')}
        </Button>
      </div>
    </PlainForm>
  )
}
