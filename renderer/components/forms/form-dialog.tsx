import { Modal } from '../overlays/modal.tsx'
import { Form, type FormProps } from './form.tsx'

interface Props<Answer> extends Omit<FormProps<Answer>, 'cancel' | 'keep'> {
  title: string
  close(): void
  /** `alertdialog` for a question without fields. */
  role?: 'dialog' | 'alertdialog'
}

/** A dialog that is one form. It stays open until its write is done, and then closes. */
export function FormDialog<Answer>({ title, close, role = 'dialog', done, ...form }: Props<Answer>) {
  return (
    <Modal title={title} close={close} role={role}>
      <Form
        {...form}
        keep
        cancel={close}
        done={(answer, data) => {
          close()
          done?.(answer, data)
        }}
      />
    </Modal>
  )
}
