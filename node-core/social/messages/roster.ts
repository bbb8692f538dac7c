/** Changes to a group's name, owner and members. */
import type { Did } from '../../contract/ids.ts'
import { isLive, memberOf, othersIn, rosterOf, type StoredChat } from './collections.ts'
import { emptySession } from './sessions.ts'
import type { Turn } from './turn.ts'
import { directId, leaveMessage, type Roster, updateMessage } from './wire.ts'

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

/** Takes over a roster, and notes the differences in the history. */
export async function applyRoster(turn: Turn, roster: Roster): Promise<void> {
  const { chat, account } = turn
  const members: StoredChat['members'] = []
  for (const { id, added } of roster.members) {
    const known = memberOf(chat, id)
    members.push(known?.added === added ? known : { id, added, since: await turn.note('added', id) })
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
