/** Changes to a group's name, owner and members. */
import { chatLimits } from '../../contract/api/social/chats.ts'
import type { Did } from '../../contract/ids.ts'
import { isLive, memberOf, othersIn, rosterOf, type StoredChat } from './collections.ts'
import type { History } from './history.ts'
import { highestIn } from './numbers.ts'
import { emptySession } from './sessions.ts'
import type { Turn } from './turn.ts'
import { departedId, directId, leaveMessage, type Roster, updateMessage } from './wire.ts'

export const directChat = (account: Did, peer: Did, state: StoredChat['state']): StoredChat => ({
  id: directId(account, peer),
  key: '',
  name: '',
  revision: 1,
  state,
  cleared: 0,
  owner: account < peer ? account : peer,
  members: [account, peer].map((id) => ({ id, added: 0, since: 0 })),
})

export const nextRevision = (chat: StoredChat, now: number): number => Math.max(now, chat.revision + 1)

/** No honest order is higher, and there is room above it for every message that a chat can ever get. */
export const MAX_ORDER = 2 ** 52

/** The roster without a member. What the account has from them so far stays valid for those who have yet to get it. */
export async function without(
  { account, chat }: Turn,
  history: History,
  who: Did,
): Promise<Pick<Roster, 'members' | 'departed'>> {
  const seen = await history.numbersFrom(account, chat.id, who)
  const last = seen.slice(-4).map(([series]): [string, number] => [series, highestIn(seen, series)])
  const id = departedId(chat.id, who)
  const earlier = chat.departed?.filter((one) => one.id !== id) ?? []
  return {
    members: chat.members.filter((member) => member.id !== who),
    departed: [...earlier, ...(last.length > 0 ? [{ id, last }] : [])].slice(-chatLimits.members),
  }
}

/** Takes over a roster, and notes the differences in the history. */
export async function applyRoster(turn: Turn, roster: Roster): Promise<void> {
  const { chat, account } = turn
  const members: StoredChat['members'] = []
  // An owner cannot give a new member what the owner was not meant to read.
  const earliest = memberOf(chat, chat.owner)?.since ?? 0
  for (const { id, added, after } of roster.members) {
    const known = memberOf(chat, id)
    const at = after === undefined ? undefined : { order: Math.max(earliest, Math.min(after, 1.5 * MAX_ORDER)) }
    members.push(known?.added === added ? known : { id, added, after, since: await turn.note('added', id, '', at) })
  }
  for (const { id } of chat.members) if (!members.some((member) => member.id === id)) await turn.note('departed', id)
  if (roster.name !== chat.name) await turn.note('renamed', chat.owner, roster.name)
  if (roster.owner !== chat.owner) {
    await turn.note('owner', roster.owner)
    // The new owner starts a new era, which the old owner cannot read.
    turn.session = { ...emptySession(), missed: turn.session.missed }
    turn.changed = true
  }
  turn.chat = { ...chat, ...roster, members, state: members.some(({ id }) => id === account) ? chat.state : 'removed' }
}

/** Takes only the removals of a newer roster. The revision stays, so the whole roster can still be applied later. */
export async function applyRemovals(turn: Turn, roster: Roster): Promise<void> {
  const { chat } = turn
  const members = chat.members.filter(({ id }) => roster.members.some((member) => member.id === id))
  if (!isLive(chat) || roster.revision <= chat.revision || members.length === chat.members.length) return
  const owner = members.some(({ id }) => id === roster.owner) ? roster.owner : chat.owner
  await applyRoster(turn, { ...chat, owner, members })
}

/** Tells the group that the account has left. An owner names the longest-standing member as successor. */
export function announceLeaving(turn: Turn, chat: StoredChat, now: number): StoredChat {
  const { account } = turn
  const others = othersIn(chat, account)
  const left: StoredChat = { ...chat, state: 'left', members: chat.members.filter(({ id }) => id !== account) }
  if (chat.owner !== account) {
    turn.send(leaveMessage, { chat: chat.id }, [chat.owner])
    return left
  }
  const handed = { ...left, owner: others[0] ?? account, revision: nextRevision(chat, now) }
  turn.send(updateMessage, { chat: chat.id, at: { era: 0, epoch: 0 }, roster: rosterOf(handed) }, others)
  return handed
}
