import { firstRun } from '../../../../node-core/contract/api/first-run.ts'
import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { CodeLine } from '../../../components/command.tsx'
import { ActionButton } from '../../../components/forms/action-button.tsx'
import { Actions } from '../../../components/parts.tsx'
import { useRead } from '../../../queries/api.ts'
import { useOwnerState } from '../../welcome/owner-gate.tsx'

/** Opens the data folder on desktop, or shows its path to a browser on the node's own computer. */
export function DataFolder() {
  const text = useText()
  const host = useHost()
  const { state } = useOwnerState()
  const enabled = !host.offers('data.show') && state !== undefined && state !== 'elsewhere'
  const path = useRead(firstRun['first-run.data-folder'], {}, { enabled }).data?.path
  if (!host.offers('data.show')) return path ? <CodeLine line={path} /> : null
  return (
    <Actions>
      <ActionButton label={text('settings.delete.all.show')} action={() => host.call('data.show', undefined)} reload={false} />
    </Actions>
  )
}
