/** Says that the copy from an update still holds deleted conversations, and offers to remove it. */
import { useIntl } from 'react-intl'
import { upgradeCopies } from '../../../node-core/contract/api/upgrade-copies.ts'
import { useText } from '../../app/language/language.tsx'
import { useRead } from '../../queries/api.ts'
import { useWrite } from '../../queries/write.ts'
import { Button } from '../button.tsx'
import { ErrorNotice } from '../notice.tsx'

export function UpgradeCopy() {
  const text = useText()
  const intl = useIntl()
  const { data } = useRead(upgradeCopies['upgrade-copies.list'], {})
  const remove = useWrite(upgradeCopies['upgrade-copies.remove'])
  const copies = data?.items ?? []
  if (copies.length === 0) return remove.isDone && <p role="status">{text('library.copy.removed')}</p>
  const date = intl.formatDate(Math.max(...copies.map(({ expires }) => expires)), { dateStyle: 'long' })
  return (
    <>
      <p>{text('library.copy.kept', { date })}</p>
      {copies.some(({ file }) => file) && (
        <Button disabled={remove.isPending} onClick={() => remove.run({})}>
          {text('library.copy.remove')}
        </Button>
      )}
      <ErrorNotice error={remove.error} />
    </>
  )
}
