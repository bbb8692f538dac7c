/** Pure rules for accepting an event, given the events accepted so far (docs/reference/protocol.md, Events). */
import { VivimError } from '../contract/errors.ts'
import { capabilityFor, forkSchema, type Grant, grantSchema, revocationSchema, successionSchema } from '../contract/events.ts'
import { type ChainId, chainIdOf, type Did } from '../contract/ids.ts'
import { verifyGrant, verifySuccession } from '../crypto/grants.ts'
import {
  type Authority,
  announcementOf,
  cutoffForGrant,
  isEventValid,
  newAuthority,
  recordAuthorityEvent,
  rootsOf,
} from './authority.ts'
import { digestOf, eventIdOf } from './encoding/cid.ts'
import { compareHlc, type Envelope, type Hlc, type SignedEnvelope, verifyEnvelope } from './encoding/envelope.ts'

/** The head of a device's chain, or of one segment of a forked chain. */
export interface ChainHead {
  seq: number
  id: Uint8Array
  time: Hlc
  /** Absent for a root. */
  grant: Grant | undefined
  /** Whether other events follow it already. */
  closed?: boolean
}
/** An event that later events may depend on. */
export interface Cause {
  device: Did
  seq: number
  time: Hlc
  /** Whether its device's next event is known. */
  followed?: boolean
}

/** The state built from an account's accepted events. */
export interface Chains {
  readonly owner: Did
  readonly heads: Map<ChainId, ChainHead>
  /** The segments of each forked chain, excluding the initial one. */
  readonly forked: Map<Did, ChainId[]>
  /** By id as hex. */
  readonly events: { get(id: string): Cause | undefined; set(id: string, cause: Cause): unknown }
  readonly authority: Authority
}

export const emptyChains = (owner: Did): Chains => ({
  owner,
  heads: new Map(),
  forked: new Map(),
  events: new Map(),
  authority: newAuthority(owner),
})

/**
 * Throws unless the event validly extends its chain. Returns its device's grant. `first` is the value of its first part.
 * `carried`: another device relayed the event and may depend on it. It is then accepted even beyond a cutoff (without
 * effect) or on a forked chain (with effect).
 * `verified`: the signature check's result, if already known.
 * Errors: `event-not-granted`, `event-revoked`, `event-fork`, `event-signature`, `event-sequence`, `event-missing-cause`,
 * `event-schema`.
 */
export function checkNext(
  chains: Chains,
  signed: SignedEnvelope,
  first: unknown,
  { carried = false, verified }: { carried?: boolean; verified?: boolean } = {},
): Grant | undefined {
  const { owner, heads, events, authority } = chains
  const { envelope, id } = signed
  const { device, seq, type } = envelope
  if (envelope.owner !== owner) throw new VivimError('event-not-granted', 'It belongs to another account.')
  if (!(verified ?? verifyEnvelope(signed))) throw new VivimError('event-signature')
  if (headsOf(chains, device).length > 0 && !carried && !isEventValid(authority, { device, seq, id }))
    throw new VivimError('event-revoked')
  const { head, forks } = findPredecessor(chains, envelope)
  if (!carried && (forks || chains.forked.has(device))) throw new VivimError('event-fork')
  const causes = envelope.deps.map((dep) => {
    const cause = events.get(dep.id.toHex())
    if (!cause || cause.device !== dep.device || cause.seq !== dep.seq) throw new VivimError('event-missing-cause')
    return cause.time
  })
  for (const before of head ? [head.time, ...causes] : causes) {
    if (compareHlc(envelope.time, before) <= 0)
      throw new VivimError('event-sequence', 'Its timestamp is not later than its predecessors’.')
  }
  if (!head) return checkFirstEvent(authority, signed, first, heads.size === 0, carried)
  const { grant } = head
  const needed = capabilityFor(type)
  if (grant ? !grant.capabilities.includes(needed) : needed !== 'grant')
    throw new VivimError('event-not-granted', `${type} needs “${needed}”.`)
  if (grant) checkPeriod(grant, envelope)
  checkAuthorityPayload(owner, envelope, grant, first)
  if (type === 'device.forked') checkFork(chains, device, first)
  return grant
}

/** The point at which an event attaches to its chain. */
interface Predecessor {
  /** Undefined for a chain's first event. */
  head: ChainHead | undefined
  /** Whether another event already has the same predecessor. */
  forks: boolean
  /** The segment that the event extends. */
  part: ChainId | undefined
}

const segmentsOf = ({ heads, forked }: Chains, device: Did): ChainId[] =>
  [device, ...(forked.get(device) ?? [])].filter((part) => heads.has(part))
const headsOf = (chains: Chains, device: Did): ChainHead[] =>
  segmentsOf(chains, device).flatMap((part) => chains.heads.get(part) ?? [])

/** Finds an event's predecessor. Error: `event-sequence` if it is unknown. */
export function findPredecessor(chains: Chains, { device, seq, prev }: Pick<Envelope, 'device' | 'seq' | 'prev'>): Predecessor {
  const parts = segmentsOf(chains, device)
  if (seq === 1 && prev === null) return { head: undefined, forks: parts.length > 0, part: undefined }
  for (const part of parts) {
    const head = chains.heads.get(part)
    if (!head || !prev || Buffer.compare(prev, head.id) !== 0) continue
    if (seq !== head.seq + 1) throw new VivimError('event-sequence', `Number ${seq} where ${head.seq + 1} comes next.`)
    return { head, forks: head.closed ?? false, part }
  }
  const cause = prev && chains.events.get(prev.toHex())
  if (prev && cause?.followed && cause.device === device && cause.seq === seq - 1) {
    const grant = headsOf(chains, device).find((head) => head.grant)?.grant
    return { head: { seq: cause.seq, id: prev, time: cause.time, grant }, forks: true, part: undefined }
  }
  const expected = Math.max(0, ...headsOf(chains, device).map((head) => head.seq)) + 1
  if (seq > expected || parts.length === 0) throw new VivimError('event-sequence', `Number ${seq} where ${expected} comes next.`)
  throw new VivimError('event-sequence', 'It does not reference the previous event.')
}

/** Advances the chain past an event, even a rejected one. `first` is the value of its first part, if it should take effect. */
export function advanceChain(
  chains: Chains,
  signed: Pick<SignedEnvelope, 'envelope' | 'id'>,
  grant: Grant | undefined,
  first?: unknown,
  { refused = false } = {},
): void {
  const { heads, forked, events, authority } = chains
  const { device, seq, time, prev } = signed.envelope
  const parts = segmentsOf(chains, device)
  const part = parts.find((one) => prev && Buffer.compare(heads.get(one)?.id ?? new Uint8Array(), prev) === 0)
  const forks = parts.length > 0 && part === undefined && !refused
  const fresh = chainIdOf(device, forks ? eventIdOf(signed.id) : undefined)
  if (forks) forked.getOrInsert(device, []).push(fresh)
  const cause = prev && events.get(prev.toHex())
  if (cause && !refused) cause.followed = true
  heads.set(part ?? fresh, { seq, id: signed.id, time, grant })
  events.set(signed.id.toHex(), { device, seq, time })
  if (first !== undefined) recordAuthorityEvent(authority, signed, first)
}

function checkPeriod(grant: Grant, { time: [now] }: Envelope): void {
  if (now < grant.notBefore || (grant.expires !== null && now >= grant.expires))
    throw new VivimError('event-not-granted', 'Its device’s grant is not valid at that time.')
}

/** Validates a chain's first event: a grant for a device, the genesis for the first root, a succession for a later root. */
function checkFirstEvent(
  authority: Authority,
  { envelope, id }: SignedEnvelope,
  first: unknown,
  logBegins: boolean,
  carried: boolean,
): Grant | undefined {
  const { owner } = authority
  const { device, type } = envelope
  if (device === owner) {
    if (type !== 'account.created') throw new VivimError('event-not-granted', 'The root’s chain does not begin with the genesis.')
    return undefined
  }
  if (logBegins) throw new VivimError('event-not-granted', 'The log does not begin with the genesis.')
  if (type === 'account.succeeded') {
    if (envelope.chunks.length !== 1) throw new VivimError('event-schema', `${type} has one part.`)
    checkSuccession(authority, device, first)
    return undefined
  }
  const { success, data: grant } = grantSchema.safeParse(first)
  const own = success && grant.device === device && grant.account === owner && grant.issuer !== device
  if (type !== 'device.granted' || !own || !verifyGrant(grant))
    throw new VivimError('event-not-granted', 'The device’s chain does not begin with its grant.')
  if (envelope.chunks.length !== 1) throw new VivimError('event-schema', `${type} has one part.`)
  if (!rootsOf(authority).some(({ did }) => did === grant.issuer)) {
    const announcement = announcementOf(authority, grant)
    if (!announcement) throw new VivimError('event-missing-cause', 'The event that authorized the device is missing.')
  }
  if (!carried) {
    const cut = cutoffForGrant(authority, grant)
    const fits = !cut || cut.seq > 1 || (cut.seq === 1 && cut.id !== null && Buffer.compare(cut.id, id) === 0)
    if (!fits) throw new VivimError('event-revoked')
  }
  checkPeriod(grant, envelope)
  return grant
}

function checkSuccession(authority: Authority, device: Did, first: unknown): void {
  const { data } = successionSchema.safeParse(first)
  const sound = data && data.account === authority.owner && data.root === device && verifySuccession(data)
  const digest = sound ? digestOf(data.successor) : undefined
  const committed = [authority.commits, ...authority.successions.map(({ next }) => next)]
  if (!digest || !committed.some((one) => one && Buffer.compare(one, digest) === 0))
    throw new VivimError('event-not-granted', 'The root’s chain does not begin with a succession by its successor.')
}

/** A fork report needs its branches to be stored, so that no device can disable another without evidence. */
function checkFork({ events }: Chains, by: Did, first: unknown): void {
  const { data: fork } = forkSchema.safeParse(first)
  if (!fork) throw new VivimError('event-schema', 'device.forked')
  if (fork.device === by) throw new VivimError('event-not-granted', 'A device cannot report its own fork.')
  const begins = fork.tails.map((tail) => ({ id: tail.first, seq: fork.seq + 1 }))
  for (const { id, seq } of [...(fork.id ? [{ id: fork.id, seq: fork.seq }] : []), ...begins, ...fork.tails]) {
    const event = events.get(id.toHex())
    if (!event) throw new VivimError('event-missing-cause', 'The forking events are missing.')
    if (event.device !== fork.device || event.seq !== seq)
      throw new VivimError('event-not-granted', 'The reported events do not form a fork.')
  }
  if (new Set(begins.map(({ id }) => id.toHex())).size < begins.length)
    throw new VivimError('event-not-granted', 'The reported events do not form a fork.')
}

/** Validates authority payloads. A device grants only in its own name and only capabilities that it has. */
function checkAuthorityPayload(owner: Did, { device, type, chunks }: Envelope, own: Grant | undefined, first: unknown): void {
  if (!type.startsWith('device.')) {
    if (type === 'account.created' || type === 'account.succeeded')
      throw new VivimError('event-not-granted', `${type} begins a chain.`)
    return
  }
  if (chunks.length !== 1) throw new VivimError('event-schema', `${type} has one part.`)
  if (type === 'device.revoked' && !revocationSchema.safeParse(first).success) throw new VivimError('event-schema', type)
  if (type !== 'device.granted') return
  const { data: grant } = grantSchema.safeParse(first)
  if (!grant) throw new VivimError('event-schema', type)
  const sound =
    grant.account === owner && grant.issuer === device && grant.device !== device && grant.device !== owner && verifyGrant(grant)
  if (!sound || (own && !isWithinGrant(grant, own)))
    throw new VivimError('event-not-granted', 'The grant is invalid or exceeds its issuer’s own grant.')
}

/** Whether a grant stays within its issuer's capabilities and expiry. */
export const isWithinGrant = (grant: Grant, granter: Grant): boolean =>
  grant.capabilities.every((one) => granter.capabilities.includes(one)) &&
  (granter.expires === null || (grant.expires !== null && grant.expires <= granter.expires))
