import { shares } from '../../../node-core/contract/api/social/shares.ts'
import { useSnapshot, useWrite } from '../../queries/api.ts'
import { usePendingValue } from '../../queries/pending-value.ts'
import { ErrorNotice } from '../notice.tsx'
import { Checkbox } from './controls.tsx'

/** The account's setting to hide personal details, which new shares start from. */
export function HideByDefault({ label }: { label: string }) {
  const stored = useSnapshot('hide-personal', shares['shares.get-words'], {})
  const write = useWrite(shares['shares.set-words'], { onSuccess: () => stored.refetch() })
  const [pending, save] = usePendingValue(write)
  const isOn = Boolean((pending ?? stored.data)?.hidePersonal)
  return (
    <>
      <Checkbox label={label} checked={isOn} onChange={({ target }) => save({ hidePersonal: target.checked })} />
      {write.error && <ErrorNotice error={write.error} />}
    </>
  )
}
