import { computers } from '../../../node-core/contract/api/computers.ts'
import { useText } from '../../app/language/language.tsx'
import { useCapability } from '../../app/session/session-context.tsx'
import { Switch } from '../../components/forms/switch.tsx'
import { LastHeard } from '../../components/social/people/last-heard.tsx'
import { useRead } from '../../queries/api.ts'
import { type OtherComputer, useOtherComputers } from '../../queries/computers.ts'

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
  const home = useRead(computers['computers.home'], {}).data
  const preferred = home?.preferred
  const mayChange = useCapability('admin')
  if (items.length === 0) return null
  if (!mayChange) return <ComputerStates items={items} />
  return (
    <>
      <ComputerStates items={items} />
      <Switch
        label={
          preferred && !preferred.here ? text('repair.home.prefer.other', { name: preferred.name }) : text('repair.home.prefer')
        }
        checked={home && Boolean(preferred)}
        save={(call, on) => call(computers['computers.prefer'], on ? {} : { device: null })}
      />
      {!preferred?.here && (
        <Switch
          label={text('repair.home.always')}
          checked={home?.remembered}
          save={(call, remembered) => call(computers['computers.remember'], { remembered })}
        />
      )}
    </>
  )
}
