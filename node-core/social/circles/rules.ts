/** A circle's replicated state, its merge, and the rules for changing members. Pure. */
import { z } from 'zod'
import { count, did, time } from '../../contract/api/fields.ts'
import { assignableRole, circleSettings } from '../../contract/api/social/circles.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { type CircleAction, circleId, circleRoles, outranks, rolePermissions } from '../../contract/social/policy.ts'

/** These keep a whole circle within one record and one message. */
const MAX_MEMBERS = 1000
const MAX_REMOVED = 500
/** Each epoch names the invited people who get its key. Any further ones get their posts once they have joined. */
export const MAX_INVITED_READERS = 50
const MAX_LINKS = 1000

/** In order of precedence between concurrent changes. */
const memberStates = ['removed', 'active', 'invited'] as const
/** A last-writer-wins register. */
export const member = z.object({
  id: did,
  role: z.enum(circleRoles),
  state: z.enum(memberStates),
  version: count,
  /** The number of the first epoch whose posts the person gets, or of the epoch in which they were removed. */
  since: count,
  /** The epoch in which `state` began. Release 0.2.0 omits it. Its invitations start no epoch, so their `since` means nothing. */
  began: count.optional(),
  /** The admin or moderator who asked for the latest removal or change of role. It only names them in notifications. */
  by: did.optional(),
})
export type Member = z.output<typeof member>

/** An invite link that nobody has used. `since` is the epoch that it started. `earlierPosts` are the owner's only. */
const openLink = z.object({ since: count, expires: time, earlierPosts: z.boolean().optional() })
export type OpenLink = z.output<typeof openLink>

export const storedSettings = circleSettings.extend({ anonymous: z.boolean().default(false) })

export const circleState = z.object({
  /** The circle's id is a hash of its owner and this. */
  nonce: circleId,
  settings: storedSettings.extend({ version: count }),
  members: z.array(member).max(MAX_MEMBERS + MAX_REMOVED + 200),
  epoch: z.object({
    id: circleId,
    number: count,
    created: time,
    /** A hash of the active members that the key was made for. */
    roster: circleId,
    /** The invited people who also get the key. */
    invited: z.array(member).max(MAX_INVITED_READERS).optional(),
    links: z.array(openLink).max(MAX_LINKS).optional(),
  }),
})
export const storedCircle = circleState.extend({
  id: circleId,
  owner: did,
  /** Set by a merge of the owner's versions, until the members are sent the result. It lists the removals to repeat. */
  unannounced: z.array(did).optional(),
})
export type StoredCircle = z.output<typeof storedCircle>

export const memberCommand = z.discriminatedUnion('action', [
  z.object({ action: z.enum(['invite', 'assign']), who: did, role: assignableRole }),
  z.object({ action: z.literal('remove'), who: did }),
])
export type MemberCommand = z.output<typeof memberCommand>
export const command = z.discriminatedUnion('action', [
  ...memberCommand.options,
  z.object({ action: z.enum(['accept', 'leave']) }),
])
export type Command = z.output<typeof command>

export const activeMembers = (members: readonly Member[]): Member[] => members.filter(({ state }) => state === 'active')
export const findMember = (circle: StoredCircle, who: string | undefined): Member | undefined =>
  circle.members.find(({ id }) => id === who)
export const can = (who: Member | undefined, action: CircleAction): boolean =>
  who?.state === 'active' && rolePermissions[who.role].includes(action)

/** The invited people who get the current key and the posts, apart from those whose invitation is known to have ended. */
export const invitedReaders = (circle: StoredCircle): Member[] =>
  (circle.epoch.invited ?? []).filter(({ id, version }) => {
    const known = findMember(circle, id)
    return !known || known.state === 'invited' || known.version < version
  })

/** The `since` that the next change gives a person. An open invitation keeps its own. */
const nextSince = (circle: StoredCircle, one: Member | undefined): number =>
  one?.state === 'invited' && one.began !== undefined ? one.since : circle.epoch.number + 1

export const joinedFrom = (circle: StoredCircle, invited: Member): Member => ({
  ...invited,
  state: 'active',
  version: invited.version + 1,
  since: nextSince(circle, invited),
  began: circle.epoch.number + 1,
})
const removedIn = (epoch: number, { id, role, version }: Member): Member => ({
  id,
  role,
  state: 'removed',
  version: version + 1,
  since: epoch,
})

const compareText = (a: string, b: string): number => Number(a > b) - Number(a < b)
const supersedes = (a: Member, b: Member): boolean =>
  (a.version - b.version ||
    memberStates.indexOf(b.state) - memberStates.indexOf(a.state) ||
    circleRoles.indexOf(a.role) - circleRoles.indexOf(b.role) ||
    a.since - b.since ||
    (a.began ?? 0) - (b.began ?? 0)) > 0

/** The higher version wins. In a tie removal wins, then the lower role. Sorted by id. */
export function mergeMembers(a: readonly Member[], b: readonly Member[]): Member[] {
  const merged = new Map<Did, Member>()
  for (const next of [...a, ...b]) {
    const known = merged.get(next.id)
    if (!known || supersedes(next, known)) merged.set(next.id, next)
  }
  const members = [...merged.values()].sort((x, y) => compareText(x.id, y.id))
  const removed = members.filter(({ state }) => state === 'removed').sort((x, y) => y.since - x.since)
  const forgotten = new Set(removed.slice(MAX_REMOVED))
  return members.filter((one) => !forgotten.has(one))
}

export function mergeCircles(a: StoredCircle, b: StoredCircle): StoredCircle {
  const settings = a.settings.version - b.settings.version || compareText(JSON.stringify(a.settings), JSON.stringify(b.settings))
  const epoch = a.epoch.number - b.epoch.number || compareText(a.epoch.id, b.epoch.id)
  return {
    ...a,
    settings: (settings > 0 ? a : b).settings,
    epoch: (epoch > 0 ? a : b).epoch,
    members: mergeMembers(a.members, b.members),
  }
}

/**
 * Checks a command by `from` and returns the changed register, or undefined if the command has already taken effect.
 * Errors: `not-found` (also for outsiders), `forbidden`, `already-there`, `conflict`, `too-large`.
 */
export function applyCommand(circle: StoredCircle, from: string, given: Command): Member | undefined {
  const actor = findMember(circle, from)
  const next = circle.epoch.number + 1
  const removed = (one: Member): Member | undefined => (one.state === 'removed' ? undefined : removedIn(next, one))
  if (!actor || (actor.state === 'removed' && given.action !== 'leave')) throw new VivimError('not-found')
  if (!('who' in given)) {
    if (actor.role === 'owner') throw new VivimError('conflict', 'The owner cannot leave a circle. Delete it instead.')
    if (given.action === 'leave') return removed(actor)
    return actor.state === 'active' ? undefined : joinedFrom(circle, actor)
  }
  const target = findMember(circle, given.who)
  const current = target?.state === 'removed' ? undefined : target
  const roles = [current?.role, 'role' in given ? given.role : undefined]
  if (!can(actor, given.action) || roles.some((role) => role && !outranks(actor.role, role)))
    throw new VivimError('forbidden', 'Your role in this circle does not allow that.')
  if (given.action === 'invite') {
    if (current?.state === 'active') throw new VivimError('already-there', 'That person is a member.')
    if (!current && circle.members.filter(({ state }) => state !== 'removed').length >= MAX_MEMBERS)
      throw new VivimError('too-large', `A circle can have ${MAX_MEMBERS} members.`)
    const version = (target?.version ?? 0) + 1
    return { id: given.who, role: given.role, state: 'invited', version, since: nextSince(circle, target), began: next }
  }
  if (given.action === 'remove' && target) return removed(target)
  if (given.action === 'remove' || !current) throw new VivimError('not-found', 'That person is not in the circle.')
  return current.role === given.role ? undefined : { ...current, role: given.role, version: current.version + 1 }
}

/** Whether `after` takes a membership or a right away from `before`. */
export const isReduction = (before: Member | undefined, after: Member): boolean =>
  after.state === 'removed' ? before?.state !== 'removed' : before?.state === after.state && outranks(before.role, after.role)

/** `known` with the epoch of `next`, and only its removals and demotions. Undefined if there are none. */
export function withReductions(known: StoredCircle, next: StoredCircle): StoredCircle | undefined {
  const listed = new Map(next.members.map((one) => [one.id, one]))
  const reduced = activeMembers(known.members).flatMap((one): Member[] => {
    const after = listed.get(one.id)
    if (after?.state === 'active') return isReduction(one, after) ? [after] : []
    // Someone who was removed and invited again is listed as invited.
    return [removedIn(next.epoch.number, one)]
  })
  for (const one of invitedReaders(known))
    if ((listed.get(one.id)?.state ?? 'removed') === 'removed') reduced.push(removedIn(next.epoch.number, one))
  const byId = new Map(reduced.map((one) => [one.id, one]))
  return reduced.length > 0
    ? { ...known, epoch: next.epoch, members: known.members.map((one) => byId.get(one.id) ?? one) }
    : undefined
}

/** A member list that the owner signed: the active members of one epoch. */
export type SignedRoster = Pick<StoredCircle, 'settings' | 'epoch' | 'members'>

/** Everyone who got the key of the list's epoch. */
const listedIn = ({ epoch, members }: SignedRoster): Member[] => [...members, ...(epoch.invited ?? [])]

/** Marks as removed whoever had the key by then and is missing from the list. */
function removalsIn(known: StoredCircle, roster: SignedRoster): Member[] {
  const { epoch, members } = roster
  const isIn = (list: readonly Member[], { id }: Member): boolean => list.some((one) => one.id === id)
  const left = activeMembers(known.members).filter((one) => (one.began ?? one.since) <= epoch.number && !isIn(members, one))
  const uninvited = invitedReaders(known).filter(
    (one) => (one.began ?? one.since) <= epoch.number && !isIn(listedIn(roster), one),
  )
  return [...left, ...uninvited].map((one) => removedIn(epoch.number, one))
}

/** A member takes a newer list as it is. */
export function withNewerRoster(known: StoredCircle, roster: SignedRoster): StoredCircle {
  const listed = new Set(roster.members.map(({ id }) => id))
  const others = known.members.filter(({ id, state }) => !listed.has(id) && state !== 'active')
  return { ...known, ...roster, members: mergeMembers([...others, ...removalsIn(known, roster)], listedIn(roster)) }
}

/** An owner merges a list that it signed and then lost. Removals count from any such list, and additions only from a newer one. */
export function withLostRoster(known: StoredCircle, roster: SignedRoster): StoredCircle {
  const members = mergeMembers(known.members, removalsIn(known, roster))
  if (roster.epoch.number <= known.epoch.number) return { ...known, members }
  // A removal that has no epoch yet was made after the restore, so it is later than anything in the list.
  const removedSince = listedIn(roster)
    .filter(({ id }) => known.members.some((one) => one.id === id && one.state === 'removed' && one.since > known.epoch.number))
    .map((one) => removedIn(roster.epoch.number + 1, one))
  return { ...known, ...roster, members: mergeMembers(members, [...listedIn(roster), ...removedSince]) }
}
