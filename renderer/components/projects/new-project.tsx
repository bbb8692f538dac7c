import { projects } from '../../../node-core/contract/api/library/projects.ts'
import { useText } from '../../app/language/language.tsx'
import { Field } from '../forms/fields.tsx'
import { FormDialog } from '../forms/form-dialog.tsx'

export default function NewProject({ created, close }: { created(id: string): void; close(): void }) {
  const text = useText()
  return (
    <FormDialog
      title={text('projects.new')}
      close={close}
      submit={text('projects.create')}
      method={projects['projects.create']}
      action={(call, field) => call(projects['projects.create'], { name: field('name') })}
      done={({ id }) => created(id)}
    >
      <Field label={text('projects.name')} name="name" required data-autofocus />
    </FormDialog>
  )
}
