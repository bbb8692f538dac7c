/** The only place that reads which additions to the protocol a contact card announces. An unknown card announces none. */
import type { Did } from '../../contract/ids.ts'
import type { Addition, Delivery } from '../../network/delivery/index.ts'

type Question = (delivery: Pick<Delivery, 'contact'>, account: Did, who: string) => Promise<boolean>

const announces =
  (addition: Addition): Question =>
  async (delivery, account, who) =>
    (await delivery.contact(account, who))?.supports?.includes(addition) ?? false

/** Release 0.2.0 knows no summaries, and cannot say whether its own member list is in doubt. */
export const takesSummaries = announces('catch-up')
/** Until the owner confirms a membership, release 0.2.0 drops the circle's key, and refuses that member's posts for good. */
export const joinsEarly = announces('early-join')
/** Release 0.2.0 takes a message to its prekey only at the start of a chat or from the owner. */
export const takesMemberPrekey = announces('member-first')
/** Release 0.6.0 knows no pinned posts. */
export const takesPins = announces('pins')
/** Release 0.8.0 takes a deletion only as a chat message, which a block stops. */
export const takesChatDelete = announces('chat-delete')

/** By type: the queued messages that some releases do not know. */
export const takesMessage: Partial<Record<string, Question>> = {
  'calls.missed': announces('missed-calls'),
  'circle.pins': takesPins,
  'invites.granted': announces('invite-granted'),
}
