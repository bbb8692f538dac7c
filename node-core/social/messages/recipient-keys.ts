/** Decides for each member of a chat whether messages go through MLS, go to their prekey, or wait. */
import type { Did } from '../../contract/ids.ts'
import { isGroup, memberOf } from './collections.ts'
import { positionOf } from './missed.ts'
import type { Turn } from './turn.ts'
import { compare } from './wire.ts'

/** Whether `who` can decrypt what this node encrypts with MLS now, as far as it knows. */
export function canRead(turn: Turn, who: Did): boolean {
  const { group, asked, waits } = turn.session
  if (!group?.members.includes(who) || (asked && asked.era > group.era)) return false
  // Nothing is encrypted to an epoch that a removed member can still read.
  if (!group.members.every((member) => memberOf(turn.chat, member))) return false
  return !waits[who] || compare(waits[who], positionOf(turn)) <= 0
}

/** Whether `who` has yet to share keys with this account, as the owner or at the start of a direct chat. */
function isNewcomer({ account, chat, holder, session }: Turn, who: Did): boolean {
  if (session.waits[who] || session.group?.members.includes(who)) return false
  return chat.owner === account || (!isGroup(chat) && !holder?.era)
}

/** Whether to write to the prekey of `who`, because agreeing on keys would cost a round trip. */
export function needsPrekey(turn: Turn, who: Did): boolean {
  const { account, chat, session } = turn
  if (canRead(turn, who) && !session.withOtherKeys?.includes(who)) return false
  if (isNewcomer(turn, who) || session.isSwitching || chat.owner === account || chat.owner === who) return true
  // Without keys, the roster may come from a backup and name a removed person.
  return session.group !== undefined
}
