import { computers } from '../../../node-core/contract/api/computers.ts'
import { useText } from '../../app/language/language.tsx'
import { errorText } from '../../components/notice.tsx'
import { Checkbox } from '../../components/social/controls.tsx'
import { LastHeard } from '../../components/social/last-heard.tsx'
import { useRead, useReload, useWrite } from '../../queries/api.ts'
import { type OtherComputer, useOtherComputers } from '../../queries/computers.ts'
import { usePendingValue } from '../../queries/pending-value.ts'

export function ComputerStates({ items }: { items: readonly OtherComputer[] }) {
  const text = useText()
  return items.map(({ id, name, upToDate, lastHeard }) => (
    <div key={id}>
      <p>{text(upToDate ? 'repair.computer.confirmed' : 'repair.computer.unconfirmed', { name })}</p>
      <LastHeard time={lastHeard} />
    </div>
  ))
}

/** What the account's other computers have confirmed, and whether this one takes over from them by itself. */
export function OtherComputers() {
  const text = useText()
  const items = useOtherComputers()
  const remembered = useRead(computers['computers.home'], {}).data?.remembered ?? false
  const action = useWrite(computers['computers.remember'], { onSuccess: useReload('social') })
  const [pending, save] = usePendingValue(action)
  if (items.length === 0) return null
  return (
    <>
      <ComputerStates items={items} />
      <Checkbox
        label={text('repair.home.always')}
        checked={pending?.remembered ?? remembered}
        onChange={({ target }) => save({ remembered: target.checked })}
      />
      {action.error && <p role="alert">{errorText(action.error, text)}</p>}
    </>
  )
}
