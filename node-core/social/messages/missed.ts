/** Notes what a node lacks from a sender. `repair.ts` asks for it. */
import type { Did } from '../../contract/ids.ts'
import type { Missed } from './sessions.ts'
import type { Turn } from './turn.ts'
import { compare, type Position } from './wire.ts'

/** Beyond this many, the sender is asked whatever else arrives. */
const MAX_IDS = 20
/** As `after`: no message without a number is missing. */
export const NO_TIME = Number.MAX_SAFE_INTEGER

export const positionOf = ({ session: { group } }: Turn): Position => ({ era: group?.era ?? 0, epoch: group?.epoch ?? 0 })

/** Adds to the plan for `from`, so that one request covers a whole backlog. Without `ids`, it is sent whatever else arrives. */
export function miss(turn: Turn, from: Did, now: number, added: Partial<Omit<Missed, 'noticed' | 'due'>>): Missed {
  const { missed, asked } = turn.session
  const before = missed[from]
  const { at = positionOf(turn), after = NO_TIME, overflow = before?.overflow ?? false, gap } = added
  const ids = added.ids && (!before || before.ids) && [...new Set([...(before?.ids ?? []), ...added.ids])]
  turn.changed = true
  missed[from] = {
    overflow,
    after: Math.min(before?.after ?? after, after),
    at: before && compare(before.at, at) > 0 ? before.at : at,
    noticed: before && before.noticed > (asked?.time ?? 0) ? before.noticed : now,
    ids: ids && ids.length <= MAX_IDS ? ids : undefined,
    gap: before?.gap?.series === gap?.series ? before?.gap : (gap ?? before?.gap),
    due: before?.due,
  }
  return missed[from]
}

/** Notes a message of this node's own epoch that it cannot decrypt. */
export function noteUnreadable(turn: Turn, id: string): void {
  const { unreadable } = turn.session
  const at = positionOf(turn)
  const { ids = [], isRepeated = false } = unreadable && compare(unreadable.at, at) === 0 ? unreadable : {}
  turn.session.unreadable = { at, ids: [...new Set([...ids, id])].slice(0, MAX_IDS), isRepeated: isRepeated || ids.includes(id) }
  turn.changed = true
}

/** Whether a member seems to have other keys for this epoch. That happens when two copies of the owner's data folder both commit. */
export function hasOtherKeys(turn: Turn): boolean {
  const { unreadable } = turn.session
  return unreadable?.isRepeated === true && compare(unreadable.at, positionOf(turn)) === 0
}
