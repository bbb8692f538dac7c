/**
 * Syncs with the node (docs/reference/protocol.md, Sync): sends pending events and marks cached conversations stale. The cache holds views,
 * not the log, so after a long absence it skips to the latest events and refetches everything.
 */
import { CID } from 'multiformats/cid'
import { type SyncHeads, type SyncResponse, sync } from '../../node-core/contract/api/sync.ts'
import { compareHlc, limits } from '../../node-core/contract/envelope.ts'
import { catalogue, VivimError } from '../../node-core/contract/errors.ts'
import type { ConversationId, EventId, NoteId } from '../../node-core/contract/ids.ts'
import { toBase64url } from '../base64url.ts'
import type { Call } from '../client.ts'
import { type CacheKey, type OfflineCache, standaloneKey } from './cache.ts'
import {
  type ChainEvent,
  grantIntent,
  hasKeyChanged,
  type Intent,
  isChange,
  type Signer,
  type SyncState,
  signNext,
} from './chain.ts'
import { eraseDeleted } from './erase.ts'
import { readEvent, rootOf } from './incoming.ts'
import type { Outbox } from './outbox.ts'

export interface ExchangeDeps {
  readonly call: Call
  readonly held: OfflineCache
  readonly outbox: Outbox
  readonly signer: Signer
  /** Milliseconds by this browser's clock. */
  readonly now: () => number
  readonly random: (length: number) => Uint8Array<ArrayBuffer>
  readonly signal: AbortSignal
}
export interface ExchangeResult {
  readonly sent: number
  readonly refused: number
  /** Whether standalone notes may have changed. */
  readonly notes: boolean
}

/** Held while signing or syncing, so tabs cannot fork the chain. */
export const exchangeLock = 'vivim-held-exchange'
/** Broadcasts cache changes to other tabs. The message is true if visible data changed. */
export const cacheChannel = 'vivim-held'
/** Pages of remote events to read before refetching everything instead. */
const maxPages = 4
/** Changes per request. */
const maxChanges = 200
/** Re-signing attempts before a rejected change is dropped. */
const maxRounds = 5

/**
 * Runs one sync, in one tab at a time. Throws the node's errors, or `device-forked` if it rejects this key. Pending events
 * stay queued on error.
 */
export async function exchange(parts: ExchangeDeps): Promise<ExchangeResult> {
  const { call, held, outbox, signer, signal } = parts
  const touched = new Set<CacheKey>()
  let everything = false
  let sent = 0
  let refused = 0
  let currentState = await outbox.currentState()
  // Another tab has a new key and will re-sign the pending events.
  if (currentState.former?.includes(signer.did)) throw new VivimError('device-forked')
  if (hasKeyChanged(currentState, signer)) currentState = await resignWithNewKey(parts, currentState)
  let clock = clockOf(currentState)
  let started = false
  const begin = async () => {
    const fresh = await skipToLatest(parts, currentState)
    currentState = fresh.currentState
    clock = fresh.clock
    everything = true
    started = true
  }
  if (currentState.cursor === null) await begin()
  for (let pages = 0, rounds = 0; ; pages++) {
    signal.throwIfAborted()
    const changes = (await outbox.waiting()).slice(0, maxChanges)
    const request = { ...requestOf(currentState, clock, changes, signer.did), now: parts.now() }
    const answer = await call(sync['sync.exchange'], request, signal)
    if (wasRedated(currentState, answer)) {
      currentState = await resumeAfterRedate(parts, currentState, answer.newest)
      clock = clockOf(currentState)
      everything = true
      continue
    }
    currentState = advanceState(currentState, answer, signer.did)
    clock = { ...clock, ...clockOf(currentState) }
    const unplaced = new Set<NoteId>()
    for (const event of answer.events) {
      const { device, touched: of, notes } = readEvent(event)
      if (device === signer.did) continue
      if (of === 'all') everything = true
      else for (const id of of) touched.add(id)
      for (const note of notes) unplaced.add(note)
    }
    for (const id of await held.holdersOf(unplaced)) touched.add(id)
    const bad = answer.rejected[0]
    const taken = bad ? changes.slice(0, bad.change) : changes
    const changed = taken.map(({ shown }) => (shown.conversation as ConversationId) || standaloneKey)
    await outbox.taken(
      taken.map(({ seq }) => seq),
      changed,
    )
    // Erase before advancing the cursor.
    await eraseDeleted(parts, answer.events)
    await outbox.setCurrentState(currentState, everything ? 'all' : [...touched])
    for (const id of changed) touched.add(id)
    sent += taken.length
    if (bad) {
      rounds += 1
      if (rounds > maxRounds * 4) throw new VivimError(bad.code, bad.detail)
      const failed = changes[bad.change]
      if (failed && bad.code === 'event-fork') {
        const shared = await sharedUpTo(parts, failed.seq - 1)
        if (shared === undefined || shared === failed.seq - 1) throw new VivimError('device-forked')
        // Resend events the node accepted and later lost, so it can detect the fork.
        await outbox.holdsUpTo(shared)
        continue
      }
      if (failed && (await handleRejection(parts, failed, bad, answer.now, rounds > maxRounds))) refused += 1
      currentState = await outbox.currentState()
      if (currentState.cursor === null) {
        everything = true
        clock = clockOf(currentState)
      }
      continue
    }
    // A node restored from backup lacks events it had accepted. Resend them.
    const holds = answer.vectorClock[signer.did] ?? 0
    if (holds < (currentState.own?.seq ?? 0) && (await outbox.waiting()).length === 0 && rounds++ < maxRounds) {
      await outbox.holdsUpTo(holds)
      if ((await outbox.waiting()).length > 0) continue
    }
    if (answer.more) {
      if (pages >= maxPages && !started) await begin()
      continue
    }
    if ((await outbox.waiting()).length > 0 && rounds < maxRounds) continue
    else if (!equal(rootOf(currentState, signer.did), answer.merkleRoot) && !started) await begin()
    else break
  }
  return { sent, refused, notes: everything || touched.has(standaloneKey) }
}

/** The vector clock of other devices' chains. */
const clockOf = ({ heads }: SyncState): Record<string, number> =>
  Object.fromEntries(Object.entries(heads).map(([device, { seq }]) => [device, seq]))

function requestOf(currentState: SyncState, clock: Record<string, number>, changes: readonly ChainEvent[], device: string) {
  const first = Math.min(changes[0]?.seq ?? (currentState.own?.seq ?? 0) + 1, currentState.lookFrom ?? Number.POSITIVE_INFINITY)
  return {
    cursor: currentState.cursor && { epoch: currentState.cursor.epoch, seq: currentState.cursor.seq },
    vectorClock: { ...clock, ...(first > 1 ? { [device]: first - 1 } : {}) },
    changes: changes.map(({ envelope, chunks }) => ({ envelope, chunks: [...chunks] })),
  }
}

function advanceState(before: SyncState, answer: SyncResponse, own: string): SyncState {
  const heads = { ...before.heads }
  let { time, seen: latest } = before
  for (const event of answer.events) {
    const seen = readEvent(event)
    if (compareHlc(seen.time, time) > 0) time = seen.time
    if (compareHlc(seen.time, latest) > 0) latest = seen.time
    if (seen.device !== own && seen.seq > (heads[seen.chain]?.seq ?? 0))
      heads[seen.chain] = { seq: seen.seq, id: toBase64url(seen.id) }
  }
  const { epoch, seq } = answer.newCursor
  const lookFrom = answer.more ? before.lookFrom : undefined
  return { ...before, heads, time, seen: latest, cursor: { epoch: toBase64url(epoch), seq }, lookFrom }
}

/**
 * Skips to the latest events, requesting each device's last one for its id and time. Keeps the local head of this device's
 * chain, or adopts the node's.
 */
async function skipToLatest(
  { call, outbox, signer, signal }: ExchangeDeps,
  before: SyncState,
): Promise<{ currentState: SyncState; clock: Record<string, number> }> {
  const { heads } = await call(sync['sync.heads'], {}, signal)
  const mine = heads.find(({ device }) => device === signer.did)
  const clock = heads.filter(({ device, seq }) => device !== signer.did && seq > 1).map(({ device, seq }) => [device, seq - 1])
  const own = before.own ?? (mine ? { seq: mine.seq, id: digestIn(mine.id) } : null)
  const lookFrom = await outbox.oldest()
  return { currentState: { ...before, by: signer.did, heads: {}, own, cursor: null, lookFrom }, clock: Object.fromEntries(clock) }
}

/**
 * Re-signs pending events after a key change. Note and tag ids stay the same, so events that did arrive create no
 * duplicates. Error: `unavailable` if the new grant is missing.
 */
async function resignWithNewKey(parts: ExchangeDeps, before: SyncState): Promise<SyncState> {
  const { call, outbox, signer, signal } = parts
  const { heads } = await call(sync['sync.heads'], {}, signal)
  const there = new Set(heads.map(({ id }) => digestIn(id)))
  const left = (await outbox.waiting()).filter((event) => isChange(event) && !there.has(event.id))
  const former = [...(before.former ?? []), ...(before.by ? [before.by] : [])]
  const { events, currentState } = await signAll(
    parts,
    { ...before, by: signer.did, former, own: null, named: {}, cursor: null },
    left,
  )
  await outbox.replace(0, events, currentState)
  return currentState
}

/** Signs changes in order, starting a new chain with its grant. */
async function signAll({ signer, now, random }: ExchangeDeps, from: SyncState, changes: readonly Intent[]) {
  const events: ChainEvent[] = []
  let currentState = from
  for (const { type, parts, shown } of from.own || changes.length === 0 ? changes : [grantIntent(signer), ...changes]) {
    const made = await signNext(signer, currentState, { type, parts, shown }, now(), random)
    currentState = made.currentState
    events.push(made.event)
  }
  return { events, currentState }
}

/**
 * Whether the node re-signed future-dated events (docs/reference/protocol.md, Events): this browser has seen timestamps beyond both the
 * node's clock and its newest event.
 */
const wasRedated = ({ seen: [seen] }: SyncState, answer: SyncResponse): answer is SyncResponse & { newest: number } =>
  answer.now !== undefined && seen > answer.now + limits.clockAheadMs && answer.newest !== undefined && seen > answer.newest

/**
 * Resumes from the node's heads after it re-signed events, including this device's. Pending events are re-signed to drop
 * their future timestamps.
 */
async function resumeAfterRedate(parts: ExchangeDeps, before: SyncState, newest: number): Promise<SyncState> {
  const { call, outbox, signer, signal } = parts
  const { heads } = await call(sync['sync.heads'], {}, signal)
  const waiting = (await outbox.waiting()).filter(isChange)
  const from: SyncState = { ...before, ...chainPositions(heads, signer.did), time: [newest + 1, 0], seen: [newest, 0] }
  const { events, currentState } = await signAll(parts, from, waiting)
  await outbox.replace(from.own?.seq ?? 0, events, currentState)
  return currentState
}

/** Chain positions according to the node. */
function chainPositions(heads: SyncHeads['heads'], own: string): Pick<SyncState, 'heads' | 'own' | 'named' | 'cursor'> {
  const places = Object.fromEntries(heads.map(({ device, seq, id }) => [device, { seq, id: digestIn(id) }]))
  const { [own]: mine = null, ...others } = places
  return { heads: others, own: mine, named: {}, cursor: null }
}

/**
 * The highest sequence number up to `from` at which the node has the same event. Undefined if local history is too short to
 * tell.
 */
async function sharedUpTo({ call, outbox, signer, signal }: ExchangeDeps, from: number): Promise<number | undefined> {
  for (let seq = from; seq > 0; seq--) {
    const own = await outbox.at(seq)
    if (!own) return undefined
    const { heads } = await call(sync['sync.heads'], { device: signer.did, seq }, signal)
    if (heads[0] && digestIn(heads[0].id) === own.id) return seq
  }
  return 0
}

/** The digest in an event's id. */
const digestIn = (id: EventId): string => toBase64url(CID.parse(id).multihash.digest)

/**
 * Handles a rejected event by re-signing it and its successors. If that cannot help, drops it, records the reason and
 * re-signs the rest. Returns whether it was dropped. Throws retryable errors.
 */
async function handleRejection(
  parts: ExchangeDeps,
  failed: ChainEvent,
  { code, detail }: SyncResponse['rejected'][number],
  nodeTime: number | undefined,
  giveUp: boolean,
): Promise<boolean> {
  const { call, outbox, signer, now, signal } = parts
  const early = code === 'event-clock-ahead'
  const canResign = early || code === 'event-missing-cause' || code === 'event-sequence'
  // Clock errors resolve with time, so never drop a change for one.
  if ((!canResign || (early && giveUp)) && catalogue[code].retryable) throw new VivimError(code, detail)
  const lost = !canResign || giveUp
  const { heads } = await call(sync['sync.heads'], {}, signal)
  const before = await outbox.currentState()
  const { own, ...others } = chainPositions(heads, signer.did)
  const from: SyncState = {
    ...before,
    // The node was restored from backup. Do not depend on events it lost.
    ...(code === 'event-missing-cause' ? others : { named: {} }),
    own,
    // Discard the bad local timestamps along with their events.
    ...(early ? { ahead: Math.max(0, now() - (nodeTime ?? now())), time: before.seen } : {}),
  }
  const held = own?.seq ?? 0
  const [first, ...rest] = await outbox.behind(held)
  const again = [...(!lost && first ? [first] : []), ...rest].filter(isChange)
  const { events, currentState } = await signAll(parts, from, again)
  const givenUp = lost && first && isChange(first) ? { intent: first, code } : undefined
  await outbox.replace(held, events, currentState, givenUp)
  return lost && isChange(failed)
}

const equal = (a: Uint8Array, b: Uint8Array): boolean => a.length === b.length && a.every((byte, at) => byte === b[at])
