/**
 * Computes which devices may sign for an account, and up to which event. The result is independent of arrival order
 * (docs/reference/protocol.md, Identity and keys).
 * Grants form a tree: each depends on the issuer's event that announced it, up to a root key. Only ancestors can revoke a
 * device, so validity depends only on ancestors' events and two devices cannot revoke each other.
 */
import {
  type Grant,
  grantSchema,
  type Review,
  type Revocation,
  reviewSchema,
  revocationSchema,
  type Succession,
  successionSchema,
} from '../contract/events.ts'
import type { Did } from '../contract/ids.ts'
import { digestOf } from './encoding/cid.ts'
import { encode } from './encoding/dag-cbor.ts'
import type { SignedEnvelope } from './encoding/envelope.ts'

/** A revocation cutoff. Events below `seq` are valid; at `seq` only the event `id` is (none if null). */
export interface Cutoff {
  seq: number
  id: Uint8Array | null
}
interface EventRef {
  device: Did
  seq: number
  id: Uint8Array
}
interface Root {
  did: Did
  /** Hash of the key that may replace it. */
  commits: Uint8Array
}

/** All grants, revocations and successions of an account, including void ones. */
export interface Authority {
  readonly owner: Did
  commits: Uint8Array | undefined
  /** The grant in each device's first event. */
  readonly grants: Map<Did, Grant>
  /** The event that announced each grant, keyed by the grant's signature in hex. */
  readonly announced: Map<string, EventRef>
  /** Keyed by revoked device. */
  readonly revocations: Map<Did, { by: EventRef; cut: Cutoff }[]>
  /** The announced grants, keyed by their device. A root can authorize a device again: see {@link grantInForce}. */
  readonly issued: Map<Did, { by: EventRef; grant: Grant }[]>
  /** Keyed by the device whose changes they decide. */
  readonly reviews: Map<Did, { by: EventRef; review: Review }[]>
  readonly successions: Succession[]
  /** Memoized results, cleared by each new authority event. */
  readonly known: { roots: Root[] | undefined; readonly cuts: Map<Did, Cutoff | undefined> }
}

export const newAuthority = (owner: Did): Authority => ({
  owner,
  commits: undefined,
  grants: new Map(),
  announced: new Map(),
  revocations: new Map(),
  issued: new Map(),
  reviews: new Map(),
  successions: [],
  known: { roots: undefined, cuts: new Map() },
})

/** Records an accepted authority event and ignores other types. `first` is the value of its first part. */
export function recordAuthorityEvent(
  authority: Authority,
  { envelope, id }: Pick<SignedEnvelope, 'envelope' | 'id'>,
  first: unknown,
): void {
  const device = envelope.device
  const place: EventRef = { device, seq: envelope.seq, id }
  if (envelope.type === 'account.created' && device === authority.owner) {
    authority.commits ??= (first as { successor?: Uint8Array } | undefined)?.successor
  } else if (envelope.type === 'account.succeeded') {
    const { data } = successionSchema.safeParse(first)
    if (data) authority.successions.push(data)
  } else if (envelope.type === 'device.granted') {
    const { data } = grantSchema.safeParse(first)
    if (!data) return
    if (data.device === device) {
      // A chain forked at its start may have two grants. The lower signature wins.
      const before = authority.grants.get(device)
      if (!before || Buffer.compare(data.sig, before.sig) < 0) authority.grants.set(device, data)
    } else {
      authority.announced.set(sigOf(data), place)
      add(authority.issued, data.device, { by: place, grant: data })
    }
  } else if (envelope.type === 'changes.reviewed') {
    const { data } = reviewSchema.safeParse(first)
    if (data) add(authority.reviews, data.device, { by: place, review: data })
  } else if (envelope.type === 'device.revoked') {
    const { data } = revocationSchema.safeParse(first)
    if (!data) return
    add(authority.revocations, data.device, { by: place, cut: cutIn(data) })
  } else return
  authority.known.roots = undefined
  authority.known.cuts.clear()
}

const add = <T>(lists: Map<string, T[]>, key: string, item: T): void => void lists.set(key, [...(lists.get(key) ?? []), item])
const cutIn = ({ seq, id }: Revocation): Cutoff => ({ seq, id })
const sigOf = ({ sig }: Grant): string => sig.toHex()
/** The issuer's event that announced this grant. */
export const announcementOf = (authority: Authority, grant: Grant): EventRef | undefined => authority.announced.get(sigOf(grant))

/** The account's root keys, oldest first. If a root has two successors, the lower digest wins. */
export function rootsOf(authority: Authority): readonly Root[] {
  if (authority.known.roots) return authority.known.roots
  const roots: Root[] = [{ did: authority.owner, commits: authority.commits ?? new Uint8Array() }]
  for (let next = successorOf(authority, roots); next; next = successorOf(authority, roots))
    roots.push({ did: next.root as Did, commits: next.next })
  authority.known.roots = roots
  return roots
}

function successorOf({ successions }: Authority, roots: readonly Root[]): Succession | undefined {
  const last = roots.at(-1)
  return successions
    .filter((one) => last && one.replaces === last.did && Buffer.compare(digestOf(one.successor), last.commits) === 0)
    .filter((one) => !roots.some(({ did }) => did === one.root))
    .sort((a, b) => Buffer.compare(digestOf(encode(a)), digestOf(encode(b))))[0]
}

/** The succession that made the root at `index` + 1. */
const successionTo = (authority: Authority, index: number): Succession | undefined => {
  const roots = rootsOf(authority)
  return index + 1 < roots.length ? successorOf(authority, roots.slice(0, index + 1)) : undefined
}

/** The cutoff of a device or root, or undefined if it has none. A device without a grant has no valid events. */
export function cutoffOf(authority: Authority, device: Did): Cutoff | undefined {
  const { cuts } = authority.known
  if (cuts.has(device)) return cuts.get(device)
  const cut = findCutoff(authority, device)
  cuts.set(device, cut)
  return cut
}

const ALL_VOID: Cutoff = { seq: 0, id: null }

function findCutoff(authority: Authority, device: Did): Cutoff | undefined {
  const index = rootsOf(authority).findIndex(({ did }) => did === device)
  if (index >= 0) return successionTo(authority, index)
  const grant = authority.grants.get(device)
  return grant ? cutoffForGrant(authority, grant) : ALL_VOID
}

/**
 * The grant under which a device acts. That is its own, unless another device issued it and the current root has since authorized
 * the same keys. The device then no longer depends on that issuer. Revocations of the device itself still hold.
 */
export function grantInForce(authority: Authority, own: Grant): Grant {
  const roots = rootsOf(authority)
  if (roots.some(({ did }) => did === own.issuer)) return own
  const again = (authority.issued.get(own.device as Did) ?? [])
    .filter(({ by, grant }) => by.device === roots.at(-1)?.did && Buffer.compare(grant.encryption, own.encryption) === 0)
    .sort((a, b) => Buffer.compare(a.grant.sig, b.grant.sig))
  return again[0]?.grant ?? own
}

/** The cutoff of the device that holds the grant `own`. */
export function cutoffForGrant(authority: Authority, own: Grant): Cutoff | undefined {
  const grant = grantInForce(authority, own)
  if (!rootsOf(authority).some(({ did }) => did === grant.issuer)) {
    const announcement = announcementOf(authority, grant)
    if (!announcement || announcement.device !== grant.issuer || !isEventValid(authority, announcement)) return ALL_VOID
  }
  return cutoffUnder(authority, grant, ancestorsOf(authority, authority.grants.get(own.device as Did) ?? own))
}

/** The cutoff that a replaced root key, or a revocation by one of `ancestors`, gives a grant. */
function cutoffUnder(authority: Authority, grant: Grant, ancestors: readonly Did[]): Cutoff | undefined {
  const roots = rootsOf(authority)
  const index = roots.findIndex(({ did }) => did === grant.issuer)
  for (let at = index; at >= 0 && at < roots.length - 1; at++)
    if (!successionTo(authority, at)?.devices.includes(grant.device)) return ALL_VOID
  const above = new Set(ancestors)
  return (authority.revocations.get(grant.device as Did) ?? [])
    .filter(({ by }) => above.has(by.device) && isEventValid(authority, by))
    .map(({ cut }) => cut)
    .reduce<Cutoff | undefined>((lowest, cut) => (lowest && compareCuts(lowest, cut) <= 0 ? lowest : cut), undefined)
}

/**
 * Checks a verified chain of grants, which the log need not hold yet, against the log's revocations. A revoked device and a replaced
 * root key can still sign grants, so every link counts. `proven` has the root keys that came with the chain.
 */
export function allowsChain(authority: Authority, chain: readonly Grant[], proven: Authority): boolean {
  const known = rootsOf(authority)
  if (rootsOf(proven).some(({ did }, at) => did !== (known[at]?.did ?? did))) return false
  return chain.every((grant, at) => {
    if (authority.grants.has(grant.device as Did)) return cutoffOf(authority, grant.device as Did) === undefined
    const ancestors = [...known.map(({ did }) => did), ...chain.slice(at).map(({ issuer }) => issuer as Did)]
    return cutoffUnder(authority, grant, ancestors) === undefined
  })
}

/** The ancestors of a grant's device: its issuers, transitively, and every root. */
export function ancestorsOf(
  authority: Authority,
  grant: Grant,
  grantOf: (device: Did) => Grant | undefined = (device) => authority.grants.get(device),
): Did[] {
  const line = rootsOf(authority).map(({ did }) => did)
  for (let up: Grant | undefined = grant; up; up = grantOf(up.issuer as Did)) {
    if (line.includes(up.issuer as Did)) break
    line.push(up.issuer as Did)
  }
  return line
}

/** Whether an event is valid, meaning not beyond its device's cutoff. */
export function isEventValid(authority: Authority, { device, seq, id }: EventRef): boolean {
  const cut = cutoffOf(authority, device)
  if (!cut || seq < cut.seq) return true
  return seq === cut.seq && cut.id !== null && Buffer.compare(cut.id, id) === 0
}

/** Whether `by` may give effect to the changes of `device`. It must be allowed to write them itself. */
export function mayReview({ grants }: Authority, by: Did, device: Did): boolean {
  const mayShare = (one: Did): boolean => grants.get(one)?.capabilities.includes('share') ?? false
  return by !== device && (mayShare(by) || !mayShare(device))
}

/** The decisions about a device's changes that count. */
export const reviewsOf = (authority: Authority, device: Did): { by: EventRef; review: Review }[] =>
  (authority.reviews.get(device) ?? []).filter(({ by }) => isEventValid(authority, by) && mayReview(authority, by.device, device))

/**
 * The devices with this decision, among `device` and those that added it after their own cut. A thief could otherwise ask again
 * through each device that they add.
 */
export function decidedAs(authority: Authority, device: Did, later: Review['later']): Did[] {
  const grant = authority.grants.get(device)
  const added = grant && cutoffOf(authority, device)?.seq === 0 ? ancestorsOf(authority, grant) : []
  return [device, ...added].filter((one) => reviewsOf(authority, one).some(({ review }) => review.later === later))
}

/** The decision for a device's changes beyond the cut that no review names. Discarding wins. */
export function laterChangesOf(authority: Authority, device: Did): 'ask' | 'keep' | 'discard' {
  if (decidedAs(authority, device, 'discard').length > 0) return 'discard'
  // A device that has lost its access may have been the thief's, and agreed in advance.
  const isRetired = reviewsOf(authority, device).some(
    ({ by, review }) => review.later === 'keep' && !cutoffOf(authority, by.device),
  )
  return isRetired ? 'keep' : 'ask'
}

/** Whether a replacement of the root key removed all of a device's changes on purpose. */
export const wasDropped = (authority: Authority, device: Did): boolean =>
  (authority.revocations.get(device) ?? []).some(({ by, cut }) => cut.seq === 0 && by.device === rootsOf(authority).at(-1)?.did)

/** Orders cutoffs by sequence number, then id. */
const compareCuts = (a: Cutoff, b: Cutoff): number =>
  a.seq - b.seq || Buffer.compare(a.id ?? new Uint8Array(), b.id ?? new Uint8Array())
