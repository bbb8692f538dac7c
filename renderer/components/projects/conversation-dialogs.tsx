/** Moves conversations into a project, makes them private, or lifts that. */
import { useState } from 'react'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useText } from '../../app/language/language.tsx'
import { useProjects } from '../../queries/library/projects.ts'
import { Button } from '../button.tsx'
import { Select } from '../forms/fields.tsx'
import { Modal } from '../overlays/modal.tsx'
import { Pending } from '../social/controls.tsx'
import { ChangeForm } from './change-form.tsx'
import { distinctNames } from './names.ts'
import NewProject from './new-project.tsx'

export interface ProjectDialogProps {
  action: 'move' | 'private' | 'lift'
  conversations: ConversationId[]
  done?(): void
  close(): void
}

/** The choice that undoes a move. */
const IMPORTED = 'imported'

export default function ConversationDialog({ action, done, ...props }: ProjectDialogProps) {
  function finish(): void {
    props.close()
    done?.()
  }
  return action === 'move' ? (
    <Move {...props} done={finish} />
  ) : (
    <SetPrivate {...props} isPrivate={action === 'private'} done={finish} />
  )
}

type Props = Required<Omit<ProjectDialogProps, 'action'>>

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

function SetPrivate({ conversations, isPrivate, done, close }: Props & { isPrivate: boolean }) {
  const text = useText()
  const title = text(isPrivate ? 'projects.private.make' : 'projects.lift')
  return (
    <Modal title={title} close={close}>
      <ChangeForm
        method="projects.set-private"
        input={{ conversations, private: isPrivate }}
        submit={title}
        done={done}
        close={close}
      >
        <p>{text(isPrivate ? 'projects.rule.private.text' : 'projects.lift.text')}</p>
      </ChangeForm>
    </Modal>
  )
}
