import { useHost } from '../../app/host-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { ActionButton } from './action-button.tsx'
import { Field } from './fields.tsx'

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
  return (
    <>
      <Field
        label={label}
        more={hint}
        data-exact
        dir="ltr"
        spellCheck={false}
        value={value}
        onChange={({ target }) => change(target.value)}
      />
      {host.offers('folders.choose') && (
        <div>
          <ActionButton
            label={text('imports.choose.folder')}
            action={() => host.call('folders.choose', undefined)}
            reload={false}
            done={({ path }) => path !== null && change(path)}
          />
        </div>
      )}
    </>
  )
}
