/**
 * Merges the versions of a chat that two of the account's computers wrote. Members take only a roster with a higher revision, so
 * an owner whose merged roster differs from the latest gives it a new one. Pure.
 */
import { type Conflict, pickField, type TrackingRule } from '../../base/records/index.ts'
import { chatLimits } from '../../contract/api/social/chats.ts'
import type { StoredChat } from './stored-chat.ts'

type Member = StoredChat['members'][number]

const hasEnded = ({ state }: StoredChat): boolean => state === 'left' || state === 'removed'
const entryOf = (chat: StoredChat, who: string | undefined): Member | undefined => chat.members.find(({ id }) => id === who)
const memberField = (id: string): string => id.slice(-12)

function mergeMember(older: StoredChat, newer: StoredChat, id: string, { changedBy }: Conflict): Member | undefined {
  return pickField(changedBy(memberField(id)), entryOf(older, id), entryOf(newer, id), (a, b) => {
    if (a && b) return a.added > b.added ? a : b
    // A roster cannot have removed someone who was added after its revision.
    const [member, without] = a ? [a, newer] : [b, older]
    return member && member.added > without.revision ? member : undefined
  })
}

function mergeOwnRoster(older: StoredChat, newer: StoredChat, latest: StoredChat, conflict: Conflict): StoredChat {
  const other = latest === older ? newer : older
  const ids = new Set([...latest.members, ...other.members].map(({ id }) => id))
  const members = [...ids].flatMap((id) => mergeMember(older, newer, id, conflict) ?? []).slice(0, chatLimits.members)
  const name = pickField(conflict.changedBy('name'), older.name, newer.name, () => latest.name)
  const isSame = members.length === latest.members.length && members.every((one) => entryOf(latest, one.id)?.added === one.added)
  if (isSame && name === latest.name) return latest
  const departures = new Map([...(other.departed ?? []), ...(latest.departed ?? [])].map((one) => [one.id, one]))
  const departed = [...departures.values()].slice(-chatLimits.members)
  return { ...latest, name, members, departed, revision: latest.revision + 1, signed: undefined, isUnannounced: true }
}

function mergeRosters(older: StoredChat, newer: StoredChat, conflict: Conflict): StoredChat {
  const { account } = conflict
  const latest = older.revision > newer.revision ? older : newer
  if (hasEnded(older) === hasEnded(newer))
    return [older, newer].every((chat) => chat.key !== '' && chat.owner === account && !hasEnded(chat))
      ? mergeOwnRoster(older, newer, latest, conflict)
      : latest
  const [ended, live] = hasEnded(older) ? [older, newer] : [newer, older]
  if ((entryOf(live, account)?.added ?? 0) > ended.revision) return live
  if (live.owner !== account) return ended
  // The owner has left, and members must not keep a roster that it wrote meanwhile.
  const { members } = mergeOwnRoster(older, newer, latest, conflict)
  const others = members.filter(({ id }) => id !== account)
  const owner = entryOf({ ...ended, members: others }, ended.owner)?.id ?? others[0]?.id ?? ended.owner
  return { ...ended, members: others, owner, revision: latest.revision + 1, signed: undefined, isUnannounced: true }
}

export const chatRule: TrackingRule<StoredChat> = {
  fields: ({ name, members }) => ({ name, ...Object.fromEntries(members.map(({ id, added }) => [memberField(id), added])) }),
  combine(older, newer, conflict) {
    const clearedFrom = { ...older.clearedFrom }
    for (const [who, time] of Object.entries(newer.clearedFrom ?? {})) clearedFrom[who] = Math.max(time, clearedFrom[who] ?? 0)
    return {
      ...mergeRosters(older, newer, conflict),
      cleared: Math.max(older.cleared, newer.cleared),
      ...(Object.keys(clearedFrom).length > 0 && { clearedFrom }),
    }
  },
}

/** Repeats the removals of `later`, the replaced store's version. Its revision is not taken, so that members return later additions. */
export function withRemovalsOf(later: StoredChat, restored: StoredChat, account: string): StoredChat {
  const isRemoved = ({ id }: Member): boolean => id !== account && id !== restored.owner && !entryOf(later, id)
  const removed = later.revision > restored.revision && !hasEnded(restored) ? restored.members.filter(isRemoved) : []
  if (removed.length === 0) return restored
  const members = restored.members.filter((member) => !removed.includes(member))
  if (restored.owner !== account) return { ...restored, members }
  // Someone may have been added again before their last removal.
  const removedByMerge = [...(restored.removedByMerge ?? []), ...removed.map(({ id }) => ({ id, added: later.revision }))]
  return { ...restored, members, removedByMerge }
}
