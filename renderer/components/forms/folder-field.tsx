import { useId, useState } from 'react'
import { useHost } from '../../app/host-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../button.tsx'
import { ErrorNotice } from '../notice.tsx'
import fields from './fields.module.css'
import css from './folder-field.module.css'

interface FolderFieldProps {
  readonly label: string
  readonly hint: string
  readonly value: string
  readonly change: (path: string) => void
}

/** Input for a folder path on the node's machine, with a native picker if available. */
export function FolderField({ label, hint, value, change }: FolderFieldProps) {
  const text = useText()
  const host = useHost()
  const field = useId()
  const more = useId()
  const [error, setError] = useState<unknown>()
  const choose = () => host.call('folders.choose', undefined).then(({ path }) => path !== null && change(path), setError)
  return (
    <>
      <label htmlFor={field}>{label}</label>
      <div className={css.folder}>
        <input
          id={field}
          className={fields.field}
          data-exact
          dir="ltr"
          autoComplete="off"
          spellCheck={false}
          aria-describedby={more}
          value={value}
          onChange={({ target }) => change(target.value)}
        />
        {host.offers('folders.choose') && <Button onClick={choose}>{text('imports.choose.folder')}</Button>}
      </div>
      <p id={more} className={css.hint}>
        {hint}
      </p>
      {error !== undefined && <ErrorNotice error={error} />}
    </>
  )
}
