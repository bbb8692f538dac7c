import { useState } from 'react'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import fields from '../../components/forms/fields.module.css'
import { handleSubmit } from '../../components/forms/handle-submit.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import dialog from '../../components/overlays/dialog.module.css'
import { Modal } from '../../components/overlays/modal.tsx'
import { useEditConversation } from '../../queries/library/conversation.ts'

export default function RenameDialog({ id, title, close }: { id: ConversationId; title: string; close(): void }) {
  const text = useText()
  const edit = useEditConversation(id)
  const [typed, setTyped] = useState(title)
  const save = () => (typed.trim() === title ? close() : edit.mutate({ title: typed.trim() }, { onSuccess: close }))
  return (
    <Modal title={text('reader.rename')} close={close}>
      <form className={fields.form} onSubmit={handleSubmit(save)}>
        <input
          className={fields.field}
          aria-label={text('reader.title')}
          data-autofocus
          dir="auto"
          required
          pattern=".*\S.*"
          value={typed}
          onFocus={({ target }) => target.select()}
          onChange={({ target }) => setTyped(target.value)}
        />
        {edit.error && <ErrorNotice error={edit.error} />}
        <div className={dialog.actions}>
          <Button onClick={close}>{text('app.cancel')}</Button>
          <Button kind="primary" type="submit" aria-busy={edit.isPending}>
            {text('reader.save')}
          </Button>
        </div>
      </form>
    </Modal>
  )
}
