import type { ReactNode } from 'react'
import { firstRun } from '../../../node-core/contract/api/first-run.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { useCapability } from '../../app/session/session-context.tsx'
import { Command } from '../../components/command.tsx'
import { Fold, Pending } from '../../components/social/controls.tsx'
import { useRead, useReload } from '../../queries/api.ts'
import { PassphraseForm } from '../locked/passphrase-form.tsx'

/** This session's access to the recovery phrase and the backup folder. Hosted users count as being elsewhere. */
export function useOwnerState() {
  const isAdmin = useCapability('admin')
  const { data, error } = useRead(firstRun['first-run.state'], {}, { enabled: isAdmin, fresh: true })
  return { state: !isAdmin || isVivimError(error, 'forbidden') ? 'elsewhere' : data?.state, error }
}

/** Returns a function for the errors of calls that need a proof. It asks for a new proof when the last one has expired. */
export function useProofCheck(): (error: unknown) => void {
  const reload = useReload('first-run')
  return (error) => {
    if (isVivimError(error, 'forbidden')) void reload()
  }
}

/** Shows its children once the user has proved that they own this computer's VIVIM. */
export function OwnerGate({ children }: { children: ReactNode }) {
  const text = useText()
  const { call } = useClient()
  const reload = useReload('first-run')
  const { state, error } = useOwnerState()
  if (!state) return <Pending error={error} />
  if (state === 'proven') return children
  if (state === 'elsewhere') return <p>{text('welcome.owner.elsewhere')}</p>
  const give = async (passphrase: string): Promise<void> => {
    await call(firstRun['first-run.prove'], { passphrase })
    await reload()
  }
  return (
    <>
      <p>{text(`welcome.owner.${state}`)}</p>
      {state === 'needs-passphrase' && <PassphraseForm label={text('welcome.owner.prove')} wrong={false} give={give} />}
      <Fold title={text('welcome.owner.other')}>
        <Command line="vivim link --open" hint={text('welcome.owner.link')} />
      </Fold>
    </>
  )
}
