import { computers } from '../../../node-core/contract/api/computers.ts'
import { useText } from '../../app/language/language.tsx'
import { useCapability } from '../../app/session/session-context.tsx'
import { errorText } from '../../components/notice.tsx'
import { Checkbox } from '../../components/social/controls.tsx'
import { LastHeard } from '../../components/social/last-heard.tsx'
import { useCaughtUp, useRead, useWrite } from '../../queries/api.ts'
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

/** The sync state of the account's other computers, and the settings for the home node. */
export function OtherComputers() {
  const text = useText()
  const items = useOtherComputers()
  const { remembered = false, preferred } = useRead(computers['computers.home'], {}).data ?? {}
  const mayChange = useCapability('admin')
  const prefer = useWrite(computers['computers.prefer'], { onSuccess: useCaughtUp() })
  const action = useWrite(computers['computers.remember'], { onSuccess: useCaughtUp() })
  const [pending, save] = usePendingValue(action)
  const [pendingPreference, savePreference] = usePendingValue(prefer)
  if (items.length === 0) return null
  if (!mayChange) return <ComputerStates items={items} />
  const error = action.error ?? prefer.error
  return (
    <>
      <ComputerStates items={items} />
      <Checkbox
        label={
          preferred && !preferred.here ? text('repair.home.prefer.other', { name: preferred.name }) : text('repair.home.prefer')
        }
        checked={pendingPreference ? pendingPreference.device !== null : Boolean(preferred)}
        onChange={({ target }) => savePreference(target.checked ? {} : { device: null })}
      />
      {!preferred?.here && (
        <Checkbox
          label={text('repair.home.always')}
          checked={pending?.remembered ?? remembered}
          onChange={({ target }) => save({ remembered: target.checked })}
        />
      )}
      {error && <p role="alert">{errorText(error, text)}</p>}
    </>
  )
}
