import { useState } from 'react'
import { watching } from '../../../node-core/contract/api/library/watching.ts'
import { useText } from '../../app/language/language.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { Checkbox, Select } from '../../components/forms/fields.tsx'
import { FolderField } from '../../components/forms/folder-field.tsx'
import { Form } from '../../components/forms/form.tsx'

/** A form for watching a custom folder on the node's machine. */
export function OtherFolder() {
  const text = useText()
  const [path, setPath] = useState('')
  const [kind, setKind] = useState<'sessions' | 'exports'>('sessions')
  return (
    <Disclosure title={text('imports.watch.other')}>
      <Form
        keep
        kind="plain"
        submit={text('imports.watch.start.exports')}
        disabled={path.trim() === ''}
        action={(call, _, data) => call(watching['watching.set'], { path: path.trim(), kind, given: data.has('given') })}
        done={() => setPath('')}
      >
        <FolderField
          label={text('imports.watch.folder')}
          hint={text('imports.watch.folder.hint')}
          value={path}
          change={setPath}
        />
        <Select
          label={text('imports.watch.kind')}
          value={kind}
          onChange={({ target }) => setKind(target.value === 'exports' ? 'exports' : 'sessions')}
          options={(['sessions', 'exports'] as const).map((one) => [one, text(`imports.watch.kind.${one}`)])}
        />
        {kind === 'exports' && <Checkbox label={text('imports.watch.given')} name="given" />}
      </Form>
    </Disclosure>
  )
}
