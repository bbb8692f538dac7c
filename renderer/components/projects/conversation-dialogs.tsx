/** Moves conversations into a project, makes them private, or lifts that. */
import { useState } from 'react'
import type { ProjectChange } from '../../../node-core/contract/api/library/projects.ts'
import { savedSearches } from '../../../node-core/contract/api/library/saved-searches.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useText } from '../../app/language/language.tsx'
import type { Call } from '../../client.ts'
import { useProjects } from '../../queries/library/projects.ts'
import { Button } from '../button.tsx'
import { Checkbox, Select } from '../forms/fields.tsx'
import { Modal } from '../overlays/modal.tsx'
import { Pending } from '../social/controls.tsx'
import css from '../social/social.module.css'
import { ChangeForm } from './change-form.tsx'
import { distinctNames } from './names.ts'
import NewProject from './new-project.tsx'

export interface ProjectDialogProps {
  action: 'move' | 'private' | 'lift'
  conversations: ConversationId[]
  /** The words of the search that found them, which can keep later matches private too. */
  plainSearch?: string | undefined
  done?(effects: ProjectChange): void
  close(): void
}

/** The choice that undoes a move. */
const IMPORTED = 'imported'
const MAX_NAME = 60

export default function ConversationDialog({ action, done, ...props }: ProjectDialogProps) {
  function finish(effects: ProjectChange): void {
    props.close()
    done?.(effects)
  }
  return action === 'move' ? (
    <Move {...props} done={finish} />
  ) : (
    <SetPrivate {...props} isPrivate={action === 'private'} done={finish} />
  )
}

type Props = Omit<ProjectDialogProps, 'action' | 'done'> & { done(effects: ProjectChange): void }

function Move({ conversations, done, close }: Props) {
  const text = useText()
  const { data, error } = useProjects()
  const [chosen, choose] = useState('')
  const [isCreating, setCreating] = useState(false)
  if (isCreating) return <NewProject close={() => setCreating(false)} created={choose} />
  const input = chosen ? { conversations, project: chosen === IMPORTED ? null : chosen } : undefined
  return (
    <Modal title={text('projects.move')} close={close}>
      {data ? (
        <ChangeForm method="projects.move" input={input} submit={text('projects.move.action')} done={done} close={close}>
          <Select
            label={text('library.filter.project')}
            value={chosen}
            onChange={({ target }) => choose(target.value)}
            options={[['', text('projects.choose')], ...distinctNames(data, text), [IMPORTED, text('projects.move.back')]]}
          />
          <div>
            <Button onClick={() => setCreating(true)}>{text('projects.new')}</Button>
          </div>
        </ChangeForm>
      ) : (
        <Pending error={error} />
      )}
    </Modal>
  )
}

function SetPrivate({ conversations, isPrivate, plainSearch: q, done, close }: Props & { isPrivate: boolean }) {
  const text = useText()
  const [keeps, setKeeps] = useState(false)
  async function keepPrivate(call: Call): Promise<void> {
    if (!q || !keeps) return
    const { items } = await call(savedSearches['saved-searches.list'], {})
    const name = items.find((one) => one.q === q && !one.filters)?.name ?? q.slice(0, MAX_NAME)
    await call(savedSearches['saved-searches.save'], { name, q, keepsPrivate: true })
  }
  const title = text(isPrivate ? 'projects.private.make' : 'projects.lift')
  return (
    <Modal title={title} close={close}>
      <ChangeForm
        method="projects.set-private"
        input={{ conversations, private: isPrivate }}
        also={keepPrivate}
        submit={title}
        done={done}
        close={close}
      >
        <p>{text(isPrivate ? 'projects.rule.private.text' : 'projects.lift.text')}</p>
        {isPrivate && q && (
          <>
            <Checkbox label={text('organize.keep-private')} checked={keeps} onChange={({ target }) => setKeeps(target.checked)} />
            <p className={css.soft}>{text('organize.keep-private.saves', { words: q })}</p>
          </>
        )}
      </ChangeForm>
    </Modal>
  )
}
