import { useHost } from '../../../app/host-context.tsx'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { Command } from '../../../components/command.tsx'
import { Actions } from '../../../components/parts.tsx'
import { ActionError, useAsyncAction } from '../../locked/use-async-action.tsx'

/** Opens the data folder on desktop, or shows the command that prints its path. */
export function DataFolder() {
  const text = useText()
  const host = useHost()
  const [run, pending, error] = useAsyncAction()
  if (!host.offers('data.show')) return <Command line="vivim status" hint={text('settings.delete.all.where')} />
  return (
    <>
      <ActionError error={error} />
      <Actions>
        <Button disabled={pending} onClick={() => run(() => host.call('data.show', undefined))}>
          {text('settings.delete.all.show')}
        </Button>
      </Actions>
    </>
  )
}
