/** Accumulates the results of database integrity checks. */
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
