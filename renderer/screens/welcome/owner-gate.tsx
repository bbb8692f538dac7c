import { useQueryClient } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { useEffect } from 'react'
import { firstRun } from '../../../node-core/contract/api/first-run.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { useText } from '../../app/language/language.tsx'
import { useCapability } from '../../app/session/session-context.tsx'
import { Command } from '../../components/command.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { keyOf, useRead } from '../../queries/api.ts'
import { PassphraseForm } from '../locked/passphrase-form.tsx'

/** This session's access to the recovery phrase and the backup folder. Hosted users count as being elsewhere. */
export function useOwnerState() {
  const isAdmin = useCapability('admin')
  const { data, error } = useRead(firstRun['first-run.state'], {}, { enabled: isAdmin, fresh: true })
  return { state: !isAdmin || isVivimError(error, 'forbidden') ? 'elsewhere' : data?.state, error }
}

/** Asks for a new proof when a read has failed because the last one has expired. A failed write does so by its reload. */
export function useProofCheck(error: unknown): void {
  const queries = useQueryClient()
  useEffect(() => {
    if (isVivimError(error, 'forbidden')) void queries.invalidateQueries({ queryKey: keyOf(firstRun['first-run.state']) })
  }, [error, queries])
}

/** Shows its children once the user has proved that they own this computer's VIVIM. */
export function OwnerGate({ children }: { children: ReactNode }) {
  const text = useText()
  const { state, error } = useOwnerState()
  if (!state) return <Pending error={error} />
  if (state === 'proven') return children
  if (state === 'elsewhere') return <p>{text('welcome.owner.elsewhere')}</p>
  return (
    <>
      <p>{text(`welcome.owner.${state}`)}</p>
      {state === 'needs-passphrase' && (
        <PassphraseForm
          label={text('welcome.owner.prove')}
          wrong={false}
          give={(call, passphrase) => call(firstRun['first-run.prove'], { passphrase })}
        />
      )}
      <Disclosure title={text('welcome.owner.other')}>
        <Command line="vivim link --open" hint={text('welcome.owner.link')} />
      </Disclosure>
    </>
  )
}
