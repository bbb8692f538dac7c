import { useState } from 'react'
import { agents } from '../../../node-core/contract/api/library/agents.ts'
import { useText } from '../../app/language/language.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { FolderField } from '../../components/forms/folder-field.tsx'
import { Form } from '../../components/forms/form.tsx'

/** Adds an agent that VIVIM does not find automatically, such as one in WSL. */
export function OtherAgentFolder() {
  const text = useText()
  const [path, setPath] = useState('')
  return (
    <Disclosure title={text('agents.folder.title')}>
      <Form
        kind="plain"
        submit={text('agents.folder.add')}
        disabled={path.trim() === ''}
        action={(call) => call(agents['agents.set-folder'], { path: path.trim(), on: true })}
        done={() => setPath('')}
      >
        <FolderField label={text('agents.folder.label')} hint={text('agents.folder.hint')} value={path} change={setPath} />
      </Form>
    </Disclosure>
  )
}
