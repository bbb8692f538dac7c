import { projects } from '../../../node-core/contract/api/library/projects.ts'
import { useText } from '../../app/language/language.tsx'
import { Modal } from '../overlays/modal.tsx'
import { Field, Form } from '../social/controls.tsx'

export default function NewProject({ created, close }: { created(id: string): void; close(): void }) {
  const text = useText()
  return (
    <Modal title={text('projects.new')} close={close}>
      <Form
        submit={text('projects.create')}
        action={async (call, field) => {
          created((await call(projects['projects.create'], { name: field('name') })).id)
          close()
        }}
      >
        <Field label={text('projects.name')} name="name" required maxLength={200} data-autofocus />
      </Form>
    </Modal>
  )
}
