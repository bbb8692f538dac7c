/** The state machine of one member list, which is either current (undefined) or held. Pure. */
import { DAY, relayRetention } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { judgeList } from './confirmations.ts'
import type { Group, Hold, ListAnswer, MailboxState } from './types.ts'

/** A hold ends after this time even if nobody answers. */
export const MAX_HOLD_MS = 30 * DAY
/** How long the other members get to contradict an answer that may come from the removed person. */
const SECOND_ANSWER_MS = 2 * DAY

export type ListEvent =
  /** The mailbox went unread for longer than relays keep mail. */
  { kind: 'gap' } | { kind: 'answer'; who: Did; answer: ListAnswer; sent: number } | { kind: 'review'; mailbox: MailboxState }

interface Circumstances {
  account: Did
  group: Pick<Group, 'owner' | 'others' | 'removers'>
  now: number
}

const isOwnRestore = ({ reason }: Hold, { account, group }: Circumstances): boolean =>
  reason === 'restored' && group.owner === account

/**
 * Until when a list whose hold ends now must not end other members' holds. It may belong to someone who has missed their own
 * removal, and Send anyway or a recent gap has left the others no time to say so. A restored owner's list becomes the valid one.
 */
export function doubtedUntil(hold: Hold, lastGap: number, circumstances: Circumstances): number | undefined {
  if (isOwnRestore(hold, circumstances) || judgeList(circumstances.group, hold.answers, false) !== 'unknown') return undefined
  return Math.max(hold.since, lastGap) + MAX_HOLD_MS
}

export function nextState(hold: Hold | undefined, event: ListEvent, circumstances: Circumstances): Hold | undefined {
  const { group, now } = circumstances
  if (event.kind === 'gap') {
    // A removal that followed the answers may have expired. The 30 days keep running, except for a restored owner: the members'
    // answers may have expired too, and signing the old list again would undo a removal for everyone.
    if (hold)
      return { reason: hold.reason, since: hold.since, answers: {}, ...(isOwnRestore(hold, circumstances) && { returned: now }) }
    return group.removers.length > 0 ? { reason: 'away', since: now, answers: {} } : undefined
  }
  if (!hold) return undefined
  if (event.kind === 'review') return reviewed(hold, event.mailbox, circumstances)

  // Whatever followed a younger answer is still in the mailbox, unless the computer that was lost has taken it out.
  const oldest = Math.max(now - relayRetention.mail, hold.reason === 'restored' ? Math.min(hold.since, now) : 0)
  if (event.sent < oldest || !group.others.includes(event.who)) return hold
  const answers = { ...hold.answers, [event.who]: event.answer }
  const likely = judgeList(group, answers, isOwnRestore(hold, circumstances)) === 'likely' ? (hold.likely ?? now) : undefined
  return reviewed({ ...hold, answers, likely }, 'unread', circumstances)
}

function reviewed(hold: Hold, mailbox: MailboxState, circumstances: Circumstances): Hold | undefined {
  const { group, now } = circumstances
  const isRestoredOwner = isOwnRestore(hold, circumstances)
  // Unread mail may hold a later removal. A restored owner needs its list at once, to answer the members.
  if (mailbox === 'unread' && !isRestoredOwner) return hold
  const deadline = Math.min((hold.returned ?? hold.since) + MAX_HOLD_MS, (hold.likely ?? Infinity) + SECOND_ANSWER_MS)
  const isOverdue = mailbox === 'read' && now >= deadline
  return isOverdue || judgeList(group, hold.answers, isRestoredOwner) === 'confirmed' ? undefined : hold
}
