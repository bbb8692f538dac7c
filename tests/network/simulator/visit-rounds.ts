/**
 * How soon everything must have arrived once the faults stop. In a round, everyone visits once, always in the same order. Two
 * rounds give every pair the three visits of one round trip: ask, answer, read. Only a longer chain of visits may take longer.
 */
import type { Machine } from './machine.ts'

export const ROUNDS = 2

/** By seed: the schedules that are known to miss these limits. Each must be late in exactly this way, and pass every other check. */
export const EXPECTED_DELAYS: Readonly<Record<number, string>> = {
  // The restored owner learns of a third member from the first answers, which are both unsure. It gives that member two days to answer.
  1986: 'After 2 rounds: ada lacks end of a hold  of ada in the group',
}

/** Something that `to` is entitled to, and lacks. */
export interface Missing {
  kind: 'member list' | 'removal' | 'end of a hold' | 'post' | 'picture' | 'revocation' | 'reply' | 'message'
  /** Which post or message. */
  index?: number
  /** Its circle or chat. */
  group: string | undefined
  from: Machine
  to: Machine
  /** A third person must visit in between: a post's author passes on replies, and the owner confirms a new member. */
  isRelayed?: boolean
  /** It is a post with a picture, or a reply under one. */
  needsFile?: boolean
  /** Its post must first come back to a restored author. */
  isReturned?: boolean
}
export interface Circumstances {
  order: readonly Machine[]
  /** The last round after which `from` still held the group, or 0. */
  heldUntil: number
  isOwnerRestored: boolean
  /** It belongs to a group chat that someone joins, or rejoins after a restore. */
  areKeysChanging: boolean
}

export function roundsAllowed(
  { kind, from, to, isRelayed = false, needsFile = false, isReturned = false }: Missing,
  { order, heldUntil, isOwnerRestored, areKeysChanging }: Circumstances,
): number {
  // A restored owner can confirm the member list only after the round trip that ends its own hold.
  if (kind === 'end of a hold') return ROUNDS + Number(isOwnerRestored && to !== from)
  // A loss that only the sender notices takes four visits, because files are not mailed again unasked: ask, answer, send, read.
  const askingFirst = Number(needsFile && order.indexOf(to) < order.indexOf(from))
  // The recipient may lack the keys of a message that was written meanwhile, and asks for it again.
  const newCopy = Number(kind === 'message' && areKeysChanging)
  // The author then asks those who had answered without it.
  const askingAgain = isReturned ? 2 : 0
  return ROUNDS + Math.max(heldUntil, askingFirst, newCopy) + Number(isRelayed) + askingAgain
}
