/** Decides which key protects an update to another computer. */
import { keyAt, periodOf, type TransportHost } from '../delivery/index.ts'
import type { Pair } from './pairs.ts'

/**
 * Every update is also encrypted to the lasting key in the recipient's grant.
 * - A period key: the update may hold anything.
 * - `lasting`: the computer runs an earlier release. It gets everything but private period keys.
 * - `none`: its keys have run out, or it has not started yet. It gets only a summary, and its answer brings its keys.
 */
export type Protection = { period: number; key: Uint8Array } | 'lasting' | 'none'

export async function protectionOf(
  { otherComputers, periodKeys }: Pick<TransportHost, 'otherComputers' | 'periodKeys'>,
  { account, computer, state }: Pair,
  now: number,
): Promise<Protection> {
  const known = [state.periods?.keys, await periodKeys.announcedBy(account, computer.device)].filter((one) => one !== undefined)
  for (const periods of known) {
    const found = keyAt(periods, now)
    // A key that is further ahead was made under a wrong clock, and would be kept for too long.
    if (found && found.period <= periodOf(now) + 1) return found
  }
  const hasStarted = (await otherComputers(account)).some(({ device, instance }) => device === computer.device && instance)
  return known.length === 0 && hasStarted ? 'lasting' : 'none'
}
