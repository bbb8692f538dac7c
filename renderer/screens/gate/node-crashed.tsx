import type { Host } from '../../app/host.ts'
import { useText } from '../../app/language/language.tsx'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Actions } from '../../components/parts.tsx'
import { Gate } from './gate.tsx'

/** Recovery options after repeated node crashes. */
export default function NodeCrashed({ host, ends }: { host: Host; ends: number }) {
  const text = useText()
  return (
    <Gate>
      <h1>{text('computer.given-up')}</h1>
      <p>{text('computer.given-up.text', { ends })}</p>
      <p>{text('computer.given-up.help')}</p>
      <Actions>
        <ActionButton kind="primary" label={text('app.again')} action={() => host.call('node.start', undefined)} />
        <ActionButton label={text('computer.reports.show')} action={() => host.call('reports.show', undefined)} />
        <ActionButton label={text('computer.quit')} action={() => host.call('app.quit', undefined)} />
      </Actions>
    </Gate>
  )
}
