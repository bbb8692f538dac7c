// biome-ignore lint/style/noRestrictedImports: reloads on every mount, and for no topic.
import { useQuery, useQueryClient } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { firstRun } from '../../../node-core/contract/api/first-run.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { useCapability } from '../../app/session/session-context.tsx'
import { Command } from '../../components/command.tsx'
import { Fold, Pending } from '../../components/social/controls.tsx'
import { PassphraseForm } from '../locked/passphrase-form.tsx'

const queryKey = ['first-run']

/** This session's access to the recovery phrase and the backup folder. Hosted users count as being elsewhere. */
export function useOwnerState() {
  const { call } = useClient()
  const isAdmin = useCapability('admin')
  const { data, error } = useQuery({
    queryKey,
    queryFn: ({ signal }) => call(firstRun['first-run.state'], {}, signal),
    enabled: isAdmin,
    refetchOnMount: 'always',
  })
  return { state: !isAdmin || isVivimError(error, 'forbidden') ? 'elsewhere' : data?.state, error }
}

/** Returns a function for the errors of calls that need a proof. It asks for a new proof when the last one has expired. */
export function useProofCheck(): (error: unknown) => void {
  const queries = useQueryClient()
  return (error) => {
    if (isVivimError(error, 'forbidden')) void queries.invalidateQueries({ queryKey })
  }
}

/** Shows its children once the user has proved that they own this computer's VIVIM. */
export function OwnerGate({ children }: { children: ReactNode }) {
  const text = useText()
  const { call } = useClient()
  const queries = useQueryClient()
  const { state, error } = useOwnerState()
  if (!state) return <Pending error={error} />
  if (state === 'proven') return children
  if (state === 'elsewhere') return <p>{text('welcome.owner.elsewhere')}</p>
  const give = async (passphrase: string): Promise<void> => {
    await call(firstRun['first-run.prove'], { passphrase })
    await queries.invalidateQueries({ queryKey })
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
