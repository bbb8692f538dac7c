/** Accumulates the results of database integrity checks. */

import type { OpenAccount } from '../../base/accounts.ts'
import type { ContextWith } from '../../base/feature.ts'
import { lastCheck, openDamage } from '../../log/damage/rows.ts'
import type { Integrity } from './status.ts'

/** Adds one stage's result to the `earlier` problems. `now` is in Unix milliseconds. */
export function integrityOf(
  earlier: readonly string[],
  { stage, damages }: { stage: 'quick' | 'full'; damages: string[] },
  now: number,
): Integrity {
  const problems = [...new Set([...earlier, ...damages])]
  if (problems.length > 0) return { state: 'damaged', checked: now, problems }
  return { state: stage === 'full' ? 'sound' : 'checking', checked: stage === 'full' ? now : null, problems }
}

/** Adds what is stored about the account to what this process has seen. Tokens may read it, so it names no conversation. */
export async function withKnownDamage(
  seen: Integrity,
  { reader, problems }: ContextWith<'problems' | 'reader'>,
  { id, did }: Pick<OpenAccount, 'id' | 'did'>,
): Promise<Integrity> {
  const isDamaged =
    (await openDamage(reader, id)).length > 0 || (await problems.reported(did)).some(({ kind }) => kind === 'damage')
  return { ...seen, checked: (await lastCheck(reader, id)) ?? seen.checked, ...(isDamaged && { state: 'damaged' }) }
}
