/** Renames a project, sets its rule, and merges it into another. */
import { useState } from 'react'
import { type Project, projectRules, projects } from '../../../node-core/contract/api/library/projects.ts'
import { circles } from '../../../node-core/contract/api/social/circles.ts'
import { useText } from '../../app/language/language.tsx'
import { useRead } from '../../queries/api.ts'
import { useProjects } from '../../queries/library/projects.ts'
import { Button } from '../button.tsx'
import { Choice } from '../forms/choice.tsx'
import { Field, Select } from '../forms/fields.tsx'
import { Form } from '../forms/form.tsx'
import { Modal } from '../overlays/modal.tsx'
import { Pending } from '../social/controls.tsx'
import css from '../social/social.module.css'
import { ChangeForm } from './change-form.tsx'
import { distinctNames, projectName } from './names.ts'

interface Props {
  project: Project
  close(): void
}

export function ProjectControls({ project }: { project: Project }) {
  const text = useText()
  const [open, setOpen] = useState<'settings' | 'merge'>()
  const close = (): void => setOpen(undefined)
  return (
    <div className={css.row}>
      {project.rule !== 'usual' && <span className={css.badge}>{text(`projects.rule.${project.rule}`)}</span>}
      <Button onClick={() => setOpen('settings')}>{text('projects.edit')}</Button>
      <Button onClick={() => setOpen('merge')}>{text('projects.merge')}</Button>
      {open === 'settings' && <Settings project={project} close={close} />}
      {open === 'merge' && <Merge project={project} close={close} />}
    </div>
  )
}

/** For a project whose export gave no name. */
export function NameRequest({ project }: { project: Project }) {
  const text = useText()
  return (
    <div className={css.card}>
      <Form
        submit={text('projects.save')}
        action={(call, field) => call(projects['projects.update'], { project: project.id, name: field('name') })}
        method={projects['projects.update']}
      >
        <Field label={text('projects.unnamed.ask')} name="name" required />
      </Form>
    </div>
  )
}

function Settings({ project, close }: Props) {
  const text = useText()
  const [name, setName] = useState(project.name ?? '')
  const [rule, setRule] = useState(project.rule)
  const [circle, setCircle] = useState(project.circle ?? '')
  const joined = useRead(circles['circles.list'], { limit: 200 }).data?.items.filter(({ state }) => state === 'active')
  // An unchanged rule is not sent, so that a rename cannot undo what another device has set meanwhile.
  const input = { project: project.id, ...(rule !== project.rule && { rule }), ...(rule === 'offer' && { circle }) }
  return (
    <Modal title={text('projects.edit')} close={close}>
      <ChangeForm
        method="projects.update"
        input={rule === 'offer' && !circle ? undefined : input}
        more={name.trim() && name !== project.name ? { name } : {}}
        submit={text('projects.save')}
        done={close}
        close={close}
      >
        <Field label={text('projects.name')} name="name" value={name} onChange={({ target }) => setName(target.value)} />
        <Choice
          label={text('projects.rule')}
          value={rule}
          change={setRule}
          options={projectRules.map((value) => ({
            value,
            label: text(`projects.rule.${value}`),
            more: text(`projects.rule.${value}.text`),
          }))}
        />
        {rule === 'offer' &&
          (joined?.length === 0 ? (
            <p>{text('projects.circle.none')}</p>
          ) : (
            <Select
              label={text('projects.circle')}
              value={circle}
              onChange={({ target }) => setCircle(target.value)}
              options={[['', text('projects.choose')], ...(joined ?? []).map(({ id, name }) => [id, name] as const)]}
            />
          ))}
      </ChangeForm>
    </Modal>
  )
}

function Merge({ project, close }: Props) {
  const text = useText()
  const { data, error } = useProjects()
  const [into, choose] = useState('')
  return (
    <Modal title={text('projects.merge')} close={close}>
      {data ? (
        <ChangeForm
          method="projects.merge"
          input={into ? { project: project.id, into } : undefined}
          submit={text('projects.merge')}
          done={close}
          close={close}
        >
          <p>{text('projects.merge.text', { name: projectName(project, text) })}</p>
          <Select
            label={text('projects.merge.into')}
            value={into}
            onChange={({ target }) => choose(target.value)}
            options={[['', text('projects.choose')], ...distinctNames(data, text).filter(([id]) => id !== project.id)]}
          />
        </ChangeForm>
      ) : (
        <Pending error={error} />
      )}
    </Modal>
  )
}
