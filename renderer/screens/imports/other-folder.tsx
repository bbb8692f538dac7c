import { useId, useState } from 'react'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import fields from '../../components/forms/fields.module.css'
import { FolderField } from '../../components/forms/folder-field.tsx'
import { handleSubmit } from '../../components/forms/handle-submit.ts'
import type { useWatch } from '../../queries/library/watching.ts'
import css from './watched-folders.module.css'

/** A form for watching a custom folder on the node's machine. */
export function OtherFolder({ watch }: { watch: ReturnType<typeof useWatch> }) {
  const text = useText()
  const what = useId()
  const [path, setPath] = useState('')
  const [kind, setKind] = useState<'sessions' | 'exports'>('sessions')
  const [given, setGiven] = useState(false)
  const save = handleSubmit(() => {
    if (path.trim() !== '') watch.mutate({ path: path.trim(), kind, given }, { onSuccess: () => setPath('') })
  })
  return (
    <details className={css.other}>
      <summary>{text('imports.watch.other')}</summary>
      <form className={fields.form} onSubmit={save}>
        <FolderField
          label={text('imports.watch.folder')}
          hint={text('imports.watch.folder.hint')}
          value={path}
          change={setPath}
        />
        <label htmlFor={what}>{text('imports.watch.kind')}</label>
        <select
          id={what}
          className={fields.field}
          autoComplete="off"
          value={kind}
          onChange={({ target }) => setKind(target.value === 'exports' ? 'exports' : 'sessions')}
        >
          <option value="sessions">{text('imports.watch.kind.sessions')}</option>
          <option value="exports">{text('imports.watch.kind.exports')}</option>
        </select>
        {kind === 'exports' && (
          <label className={css.check}>
            <input type="checkbox" autoComplete="off" checked={given} onChange={({ target }) => setGiven(target.checked)} />
            <span>{text('imports.watch.given')}</span>
          </label>
        )}
        <div>
          <Button type="submit" disabled={path.trim() === '' || watch.isPending}>
            {text('imports.watch.start.exports')}
          </Button>
        </div>
      </form>
    </details>
  )
}
