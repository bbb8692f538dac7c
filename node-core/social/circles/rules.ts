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

/** In order of precedence between concurrent changes. */
const memberStates = ['removed', 'active', 'invited'] as const
/** A last-writer-wins register. `since` is the number of the epoch in which `state` began. */
export const member = z.object({ id: did, role: z.enum(circleRoles), state: z.enum(memberStates), version: count, since: count })
export type Member = z.output<typeof member>

export const storedSettings = circleSettings.extend({ anonymous: z.boolean().default(false) })

export const circleState = z.object({
  /** The circle's id is a hash of its owner and this. */
  nonce: circleId,
  settings: storedSettings.extend({ version: count }),
  members: z.array(member).max(MAX_MEMBERS + MAX_REMOVED + 200),
  /** `roster` is a hash of the active members that the key was made for. */
  epoch: z.object({ id: circleId, number: count, created: time, roster: circleId }),
})
export const storedCircle = circleState.extend({ id: circleId, owner: did })
export type StoredCircle = z.output<typeof storedCircle>

export const command = z.discriminatedUnion('action', [
  z.object({ action: z.enum(['invite', 'assign']), who: did, role: assignableRole }),
  z.object({ action: z.literal('remove'), who: did }),
  z.object({ action: z.enum(['accept', 'leave']) }),
])
export type Command = z.output<typeof command>

export const activeMembers = (members: readonly Member[]): Member[] => members.filter(({ state }) => state === 'active')
export const findMember = (circle: StoredCircle, who: string | undefined): Member | undefined =>
  circle.members.find(({ id }) => id === who)
export const can = (who: Member | undefined, action: CircleAction): boolean =>
  who?.state === 'active' && rolePermissions[who.role].includes(action)

const compareText = (a: string, b: string): number => Number(a > b) - Number(a < b)
const supersedes = (a: Member, b: Member): boolean =>
  (a.version - b.version ||
    memberStates.indexOf(b.state) - memberStates.indexOf(a.state) ||
    circleRoles.indexOf(a.role) - circleRoles.indexOf(b.role) ||
    a.since - b.since) > 0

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
  const since = circle.epoch.number + 1
  const moved = (one: Member, state: Member['state']): Member | undefined =>
    one.state === state ? undefined : { ...one, state, since, version: one.version + 1 }
  if (!actor || (actor.state === 'removed' && given.action !== 'leave')) throw new VivimError('not-found')
  if (!('who' in given)) {
    if (actor.role === 'owner') throw new VivimError('conflict', 'The owner cannot leave a circle. Delete it instead.')
    return moved(actor, given.action === 'accept' ? 'active' : 'removed')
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
    return { id: given.who, role: given.role, state: 'invited', since, version: (target?.version ?? 0) + 1 }
  }
  if (given.action === 'remove' && target) return moved(target, 'removed')
  if (given.action === 'remove' || !current) throw new VivimError('not-found', 'That person is not in the circle.')
  return current.role === given.role ? undefined : { ...current, role: given.role, version: current.version + 1 }
}

/** Whether `after` takes a membership or a right away from `before`. */
export const isReduction = (before: Member | undefined, after: Member): boolean =>
  after.state === 'removed' ? before?.state !== 'removed' : before?.state === after.state && outranks(before.role, after.role)

/** `known` with the epoch of `next`, and only its removals and demotions of active members. Undefined if there are none. */
export function withReductions(known: StoredCircle, next: StoredCircle): StoredCircle | undefined {
  const listed = new Map(next.members.map((one) => [one.id, one]))
  const reduced = activeMembers(known.members).flatMap((one): Member[] => {
    const after = listed.get(one.id)
    if (after?.state === 'active') return isReduction(one, after) ? [after] : []
    // Someone who was removed and invited again is listed as invited.
    return [{ ...one, state: 'removed', version: one.version + 1, since: next.epoch.number }]
  })
  const byId = new Map(reduced.map((one) => [one.id, one]))
  return reduced.length > 0
    ? { ...known, epoch: next.epoch, members: known.members.map((one) => byId.get(one.id) ?? one) }
    : undefined
}

/** A member list that the owner signed: the active members of one epoch. */
export type SignedRoster = Pick<StoredCircle, 'settings' | 'epoch' | 'members'>

/** Marks as removed whoever was a member by then and is missing from the list. */
const removalsIn = (known: StoredCircle, { epoch, members }: SignedRoster): Member[] =>
  activeMembers(known.members)
    .filter(({ id, since }) => since <= epoch.number && !members.some((one) => one.id === id))
    .map((one) => ({ ...one, state: 'removed', version: one.version + 1, since: epoch.number }))

/** A member takes a newer list as it is. */
export function withNewerRoster(known: StoredCircle, roster: SignedRoster): StoredCircle {
  const listed = new Set(roster.members.map(({ id }) => id))
  const others = known.members.filter(({ id, state }) => !listed.has(id) && state !== 'active')
  return { ...known, ...roster, members: mergeMembers([...others, ...removalsIn(known, roster)], roster.members) }
}

/** An owner merges a list that it signed and then lost. Removals count from any such list, and additions only from a newer one. */
export function withLostRoster(known: StoredCircle, roster: SignedRoster): StoredCircle {
  const members = mergeMembers(known.members, removalsIn(known, roster))
  if (roster.epoch.number <= known.epoch.number) return { ...known, members }
  // A removal that has no epoch yet was made after the restore, so it is later than anything in the list.
  const removedSince = roster.members
    .filter(({ id }) => known.members.some((one) => one.id === id && one.state === 'removed' && one.since > known.epoch.number))
    .map((one): Member => ({ ...one, state: 'removed', version: one.version + 1, since: roster.epoch.number + 1 }))
  return { ...known, ...roster, members: mergeMembers(members, [...roster.members, ...removedSince]) }
}
