/** How long an item may wait to share a mail, and whose mail goes first. Pure. */
import { HOUR, MINUTE } from '../../contract/durations.ts'
import type { Batching } from '../delivery/index.ts'

/** The pause between two mails to one recipient. It doubles for as long as messages keep coming. */
export const GAP_MS = { first: 250, most: 4000 }
/** How long an item that nobody wrote waits for another mail to its recipient, who may be watching or is away. */
const WAIT_MS = { watching: 5000, unseen: 30_000, away: MINUTE, countsAway: HOUR }
/** A change that goes to a whole circle costs a mail and a receipt for each member, so it waits longer in a larger circle. */
const GATHER_MS = { from: 3, perRecipient: 4000, most: 2 * MINUTE }

/** When a relay's rate holds mails back, the highest rank goes first. */
export const RANK = { rest: 0, words: 1, withdrawal: 2 } as const

export interface About extends Batching {
  isAway?: boolean
}

export const rankOf = ({ purpose }: About): number => (purpose === 'removal' ? RANK.withdrawal : purpose ? RANK.rest : RANK.words)

/** Whether the item waits only for other mail. Such an item is not due, so it does not keep the node from being idle. */
export const isRiding = ({ purpose, isAway = false }: About): boolean =>
  isAway && purpose !== undefined && purpose !== 'removal' && purpose !== 'addition'

/** `pause` is what remains of the pause after the last mail to the item's recipient. */
export function waitOf(about: About, pause: number): number {
  const { purpose, recipients = 1 } = about
  // Without any pause, each of a hundred revocations would take a mail, and a second of the relay's rate.
  if (purpose === 'removal') return Math.min(pause, GAP_MS.first)
  if (isRiding(about)) return purpose === 'counts' ? WAIT_MS.countsAway : WAIT_MS.away
  if (purpose === 'addition' || purpose === 'counts')
    return Math.min(WAIT_MS.watching + Math.max(0, recipients - GATHER_MS.from) * GATHER_MS.perRecipient, GATHER_MS.most)
  if (about.isUnseen) return WAIT_MS.unseen
  return purpose === 'receipt' || purpose === 'minor' ? WAIT_MS.watching : pause
}
