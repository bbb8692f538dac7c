import type { ReactNode } from 'react'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { handleSubmit } from '../../components/forms/handle-submit.ts'
import css from '../../components/forms/note-editor.module.css'
import { errorText } from '../../components/notice.tsx'
import { useSavedDraft, withoutSaved } from '../../queries/drafts.ts'

/** The node's note limit, in characters. */
const longest = 100_000

interface NoteFormProps {
  readonly busy: boolean
  readonly error: Error | null
  /** Called with non-empty text. The field keeps it until `kept` is called. */
  readonly save: (text: string, kept: () => void) => void
}

/** A new-note form. Ctrl/⌘ Enter saves. */
export function NoteForm({ busy, error, save }: NoteFormProps): ReactNode {
  const text = useText()
  const [value = '', setValue] = useSavedDraft('note')
  const words = value.trim()
  const submit = () => {
    if (words) save(words, () => setValue(withoutSaved(value)))
  }
  return (
    <form className={css.editor} onSubmit={handleSubmit(submit)}>
      <textarea
        dir="auto"
        rows={2}
        autoComplete="off"
        maxLength={longest}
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
      {error && <p role="alert">{errorText(error, text)}</p>}
      <div className={css.actions}>
        <Button kind="quiet" type="submit" disabled={busy || words === ''}>
          {text('reader.save')}
        </Button>
      </div>
    </form>
  )
}
