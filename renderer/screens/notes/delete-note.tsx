import { notes } from '../../../node-core/contract/api/library/notes.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import { Confirm } from '../../components/overlays/confirm.tsx'
import type { Note } from '../../queries/library/notes.ts'
import { useWrite } from '../../queries/write.ts'

/** Asks before a note is deleted for good. `children` is the question. */
export function DeleteNote({
  note,
  title,
  action,
  children,
  close,
}: {
  note: Note
  title: string
  action: string
  children: string
  close(): void
}) {
  const remove = useWrite(notes['notes.delete'], { done: close })
  return (
    <Confirm
      title={title}
      action={action}
      danger
      busy={remove.isPending}
      confirm={() => remove.run({ note: note.id })}
      close={close}
    >
      <p>{children}</p>
      <ErrorNotice error={remove.error} />
    </Confirm>
  )
}
