import { conversations } from '../../../node-core/contract/api/library/conversations.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useText } from '../../app/language/language.tsx'
import { Field } from '../../components/forms/fields.tsx'
import { FormDialog } from '../../components/forms/form-dialog.tsx'

export default function RenameDialog({ id, title, close }: { id: ConversationId; title: string; close(): void }) {
  const text = useText()
  const edit = conversations['conversations.edit']
  return (
    <FormDialog
      title={text('reader.rename')}
      submit={text('reader.save')}
      method={edit}
      queue="conversations"
      action={async (call, field) => field('title') === title || (await call(edit, { conversation: id, title: field('title') }))}
      close={close}
    >
      <Field
        label={text('reader.title')}
        name="title"
        data-autofocus
        required
        defaultValue={title}
        onFocus={({ target }) => target.select()}
      />
    </FormDialog>
  )
}
