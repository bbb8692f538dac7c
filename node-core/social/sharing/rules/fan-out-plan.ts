/**
 * Compares who should have a share with who was sent it, and decides what to send. It reads and writes nothing.
 * The glossary defines edition, revision, scope and claim.
 */

import { actions, type Permissions } from '../../../contract/social/policy.ts'
import { isDid } from '../../../network/delivery/index.ts'
import type { Roster } from '../../circles/index.ts'
import { type Claim, MAX_PROOFS } from './messages.ts'
import type { Progress } from './progress.ts'

export interface Recipient {
  id: string
  /** The circle through which the recipient gets the post, if any. */
  roster: Pick<Roster, 'id' | 'epoch' | 'version'> | undefined
  permissions: Permissions
  /** Members do not compare the posts from before their time, so such a post gets a direct claim. */
  joinedLater?: boolean
  /** The circle is on hold, or the recipient's node would refuse the post until the owner has confirmed its author. */
  mustWait?: boolean
}

/** The recipient's circle and permissions as a string. Recipients with the same one get the same copy of the post. */
export const rightsOf = ({ roster, permissions }: Recipient): string =>
  `${roster?.id ?? ''}:${actions.map((action) => Number(permissions[action])).join('')}`

/** What should have been sent. */
export interface Target {
  /** Empty while the share is not live. */
  edition: string
  isPublic: boolean
  isRevoked: boolean
  /** The scopes in which others may pass the share on, each with its epoch. */
  scopes: Record<string, number>
}

export interface Situation extends Target {
  before: Pick<Progress, 'edition' | 'isPublic' | 'revision' | 'version' | 'scopes'>
  /** Higher than any revision so far. */
  revision: number
  /** See `sentTo`. */
  sent: ReadonlyMap<string, string>
  audience: readonly Recipient[]
  /** Whether the edition only adds turns to the one that was sent. */
  isExtension: boolean
  /** Earlier recipients who need the whole post, not only the added turns. `postponesWholePost` delays their copy. */
  needWholePost: ReadonlySet<string>
  postponesWholePost: boolean
  /** The members of each circle in `before.scopes` that is no longer in `scopes`, without those who joined after the post. */
  formerCircles: ReadonlyMap<string, { has(id: string): boolean }>
}

export type PlannedClaim = Omit<Claim, 'key' | 'live'>

interface PlannedMessage {
  to: string[]
  claims: PlannedClaim[]
}

export interface PlannedPost extends PlannedMessage, Omit<Recipient, 'id'> {
  /** Whether the recipients were sent the public post before. */
  isUpdate: boolean
  /** Whether they were sent the edition that this one extends, so that they need only what is new. */
  hasBase: boolean
}

export interface Plan {
  isNewEdition: boolean
  /** The revision at which the current edition began. */
  version: number
  /** Whose queued messages are out of date. */
  cancel: 'all' | string[]
  /** Claims about circles and the public. They are kept for reconciliation, even if nobody is sent them. */
  claims: PlannedClaim[]
  deletions: PlannedMessage[]
  posts: PlannedPost[]
  sent: Map<string, string>
}

const namesOf = (scopes: Record<string, number>): string => Object.keys(scopes).sort().join()

/** A change of scopes counts, because only a new version outdoes the tombstone in a scope that the share returns to. */
export const isNewEdition = (before: Situation['before'], { edition, scopes }: Target): boolean =>
  edition !== before.edition || (before.scopes !== undefined && namesOf(scopes) !== namesOf(before.scopes))

const endState = ({ isRevoked }: Target): Claim['state'] => (isRevoked ? 'revoked' : 'removed')

/** The tombstones for the scopes that the share has left. */
function endedClaims(situation: Situation): PlannedClaim[] {
  const { before, scopes, edition, revision } = situation
  // One revision lower, so that it does not withdraw the new edition from those who stay.
  const version = edition ? revision - 1 : revision
  return Object.entries(before.scopes ?? {}).flatMap(([scope, epoch]) =>
    scope in scopes ? [] : { scope, epoch, state: endState(situation), version },
  )
}

/** Groups recipients who may see the same tombstones. Each person learns only of the circles that they are in. */
function byTombstones(situation: Situation, ids: readonly string[]): PlannedMessage[] {
  const ended = endedClaims(situation)
  const groups = new Map<string, PlannedMessage>()
  for (const id of ids) {
    const claims = ended
      .filter(({ scope }) => scope === 'public' || situation.formerCircles.get(scope)?.has(id))
      .slice(0, MAX_PROOFS - 1)
    const name = claims.map(({ scope }) => scope).join()
    const group = groups.getOrInsert(name, { to: [], claims })
    group.to.push(id)
  }
  return [...groups.values()]
}

function planDeletions(situation: Situation, dropped: readonly string[]): PlannedMessage[] {
  const direct = { scope: 'direct', epoch: 0, state: endState(situation), version: situation.revision }
  return byTombstones(situation, dropped).map(({ to, claims }) => ({
    to,
    claims: claims.length > 0 || situation.before.isPublic ? claims : [direct],
  }))
}

const scopeFor = ({ isPublic, scopes }: Target, { roster, joinedLater }: Recipient): string =>
  isPublic ? 'public' : roster && roster.id in scopes && !joinedLater ? roster.id : 'direct'

/** The claims by which the recipients hold the edition that was sent, with a new version. */
export function liveClaims(situation: Situation, version: number): PlannedClaim[] {
  const { audience, scopes, sent } = situation
  const live = { state: 'live', version } as const
  const named = audience.filter((one) => sent.get(one.id) && scopeFor(situation, one) === 'direct')
  return [
    ...Object.entries(scopes).map(([scope, epoch]) => ({ ...live, scope, epoch })),
    ...named.flatMap(({ id }) => (isDid(id) ? { ...live, scope: 'direct', epoch: 0, to: id } : [])),
  ]
}

function planPosts(situation: Situation, due: readonly Recipient[], version: number): PlannedPost[] {
  const { isPublic, scopes, sent, before, revision } = situation
  const scopeOf = (recipient: Recipient): string => scopeFor(situation, recipient)
  const hasBase = ({ id }: Recipient): boolean => situation.isExtension && !!sent.get(id) && !situation.needWholePost.has(id)
  // A direct claim names its recipient, and recipients must not learn of each other, so each gets a message of their own.
  const groups = Map.groupBy(due, (one) =>
    scopeOf(one) === 'direct' ? one.id : `${rightsOf(one)} ${sent.has(one.id)} ${hasBase(one)}`,
  )
  return [...groups.values()].flatMap((group) => {
    const [first] = group
    if (!first) return []
    const { id, roster, permissions } = first
    const scope = scopeOf(first)
    // Someone who was dropped and is back holds a direct tombstone that is later than the edition.
    const claim: PlannedClaim =
      scope === 'direct'
        ? { scope, epoch: 0, state: 'live', version: revision, ...(isDid(id) && { to: id }) }
        : { scope, epoch: scopes[scope] ?? 0, state: 'live', version }
    const isUpdate = isPublic && before.isPublic && sent.has(id)
    const ids = group.map((one) => one.id)
    return byTombstones(situation, ids).map(({ to, claims }) => ({
      to,
      claims: [claim, ...claims],
      roster,
      permissions,
      isUpdate,
      hasBase: hasBase(first),
    }))
  })
}

/** Undefined if there is nothing to do. */
export function planFanOut(situation: Situation): Plan | undefined {
  const { before, audience, scopes } = situation
  const isNew = isNewEdition(before, situation)
  const staying = new Set(audience.map(({ id }) => id))
  const dropped = [...situation.sent.keys()].filter((id) => !staying.has(id))
  const sent = new Map([...situation.sent].flatMap(([id, rights]) => (staying.has(id) ? [[id, isNew ? '' : rights]] : [])))
  const isPostponed = ({ id }: Recipient): boolean => situation.postponesWholePost && situation.needWholePost.has(id)
  // A circle without a current key waits: its member list may lack a removal.
  const due = audience.filter(
    (one) => sent.get(one.id) !== rightsOf(one) && (!one.roster || one.roster.epoch) && !one.mustWait && !isPostponed(one),
  )
  if (!isNew && dropped.length + due.length === 0) return undefined

  for (const one of due) sent.set(one.id, rightsOf(one))
  const version = isNew ? situation.revision : (before.version ?? before.revision)
  const live = Object.entries(isNew ? scopes : {}).map(([scope, epoch]) => ({ scope, epoch, state: 'live' as const, version }))
  return {
    isNewEdition: isNew,
    version,
    // Fediverse servers ignore an update to a post that they never got, so a public post's first message stays queued.
    // So do the messages that an extension builds on.
    cancel: isNew && !situation.isExtension && !(situation.isPublic && before.isPublic) ? 'all' : dropped,
    claims: [...endedClaims(situation), ...live],
    deletions: planDeletions(situation, dropped),
    posts: planPosts(situation, due, version),
    sent,
  }
}
