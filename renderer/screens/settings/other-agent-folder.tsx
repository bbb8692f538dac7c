import { useState } from 'react'
import { agents } from '../../../node-core/contract/api/library/agents.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import fields from '../../components/forms/fields.module.css'
import { FolderField } from '../../components/forms/folder-field.tsx'
import { handleSubmit } from '../../components/forms/handle-submit.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import { useAgentsChanged } from '../../queries/agents.ts'
import { useWrite } from '../../queries/api.ts'
import css from './other-agent-folder.module.css'

/** Adds an agent that VIVIM does not find automatically, such as one in WSL. */
export function OtherAgentFolder() {
  const text = useText()
  const changed = useAgentsChanged()
  const [path, setPath] = useState('')
  const add = useWrite(agents['agents.set-folder'], { onSuccess: () => changed().then(() => setPath('')) })
  return (
    <details className={css.other}>
      <summary>{text('agents.folder.title')}</summary>
      <form className={fields.form} onSubmit={handleSubmit(() => add.mutate({ path: path.trim(), on: true }))}>
        <FolderField label={text('agents.folder.label')} hint={text('agents.folder.hint')} value={path} change={setPath} />
        {add.error && <ErrorNotice error={add.error} />}
        <div>
          <Button type="submit" disabled={path.trim() === '' || add.isPending}>
            {text('agents.folder.add')}
          </Button>
        </div>
      </form>
    </details>
  )
}
