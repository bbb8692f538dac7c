/**
 * Two-way sync with another node of the same account. Each exchange carries vector clocks, so sync is resumable and
 * idempotent.
 */

import type { ClockReport, SignedEvent, SyncPosition, SyncResponse, VectorClock } from '../../contract/api/sync.ts'
import { backoff } from '../../contract/backoff.ts'
import { type ErrorCode, isVivimError } from '../../contract/errors.ts'
import type { ChainId, EventId } from '../../contract/ids.ts'
import type { EventOrigin, Outcome } from '../../log/accept/accept.ts'
import type { IncomingEvent } from '../../log/accept/check.ts'
import { eventIdOf } from '../../log/encoding/cid.ts'
import type { Reader } from '../../ports/storage.ts'
import { type ForkPoint, findForkPoint } from './diverged.ts'
import type { FillReport } from './fill-peer.ts'
import { merkleRoot } from './merkle.ts'
import type { SyncPeer } from './peer.ts'
import { type Account, clockOf, type LogSnapshot, readLogSnapshot, readMissingEvents } from './read.ts'

export interface OutboundDeps {
  reader: Reader
  account: Account
  accept(account: number, events: readonly IncomingEvent[], origin: EventOrigin): Promise<Outcome[]>
  peer: SyncPeer
  /** Exchanges clock readings. `heard` returns true if local events were re-signed as a result. */
  clocks: { times(): Promise<ClockReport>; heard?(theirs: ClockReport): Promise<boolean> }
  /** Transfers missing chunks and blobs in the background, without blocking events. */
  filling?: {
    /** Number of chunks and blobs missing locally. */
    count(): Promise<number>
    once(signal: AbortSignal): Promise<FillReport>
  }
}
/** An event that either node rejected. */
export interface RejectedEvent {
  /** The node that rejected it. */
  by: 'here' | 'there'
  event: EventId | null
  code: ErrorCode
}
export interface SyncReport {
  pulled: number
  pushed: number
  refused: RejectedEvent[]
  /** Whether both nodes have the same Merkle root. */
  equal: boolean
  /** Number of chunks and blobs the peer is missing. {@link fillOnce} sends them. */
  lacks: number
  /** Where a device's chain forked. Both nodes now have both branches, except for rejected events. */
  fork?: ForkPoint
}

/** Peer state cached between syncs. Safe to lose. */
export interface PeerState {
  cursor: SyncPosition | null
  /** The peer's vector clock. Undefined before its first response. */
  clock: VectorClock | undefined
  /** How many chunks and blobs the peer lacked at that clock. */
  lacks?: number | undefined
  /** The peer's release, if it states one. */
  version?: string | undefined
}
export const unknownPeer = (): PeerState => ({ cursor: null, clock: undefined, lacks: undefined })

/** The field `lacks` for a request. Read the request's vector clock first, so that the count covers all its events. */
export const ownLacks = async ({ filling }: OutboundDeps): Promise<{ lacks?: number }> =>
  filling ? { lacks: await filling.count() } : {}

/** Exchanges events until neither node has more to send. Throws peer and storage errors. */
export async function syncOnce(parts: OutboundDeps, state: PeerState, signal: AbortSignal): Promise<SyncReport> {
  const { reader, account, peer, clocks } = parts
  const report: SyncReport = { pulled: 0, pushed: 0, refused: [], equal: false, lacks: 0 }
  /** Chains with an event the peer rejected. Their later events would be rejected too. */
  const stuck = new Set<ChainId>()
  /** Chains with a known fork. */
  const parted = new Set<ChainId>()
  /** A fork point from which to request the chain again. */
  let again: ForkPoint | undefined
  for (;;) {
    signal.throwIfAborted()
    const before = await readLogSnapshot(reader, account.id)
    const page = state.clock ? await readMissingEvents(reader, account, before, state.clock, 0, stuck) : undefined
    const changes = page?.events ?? []
    const parting = again
    again = undefined
    const counted = (held: LogSnapshot) => rewindToFork(clockOf(held), parting)
    const first = await peer.exchange(
      {
        cursor: state.cursor,
        vectorClock: counted(before),
        changes,
        ...(await clocks.times()),
        ...(await ownLacks(parts)),
      },
      signal,
    )
    Object.assign(state, { lacks: first.lacks, version: first.version })
    if (await clocks.heard?.(first)) {
      Object.assign(state, { clock: first.vectorClock, cursor: null })
      continue
    }
    for (const { change, event, code } of first.rejected) {
      report.refused.push({ by: 'there', event, code })
      const place = page?.places[change]
      if (place) stuck.add(place.device)
    }
    report.pushed += changes.length - first.rejected.length
    const advanced = state.clock === undefined || clockAdvanced(state.clock, first.vectorClock)
    // Save now, so accepted events are not resent if the download fails.
    state.clock = first.vectorClock
    const { answer, took } = await pullPages(parts, first, counted, report, signal)
    state.clock = answer.vectorClock
    state.lacks = answer.lacks
    report.lacks = answer.lacks ?? 0
    // Locally rejected events are not in our vector clock, so the next sync requests them again.
    const lost = report.refused.some(({ by }) => by === 'here')
    state.cursor = answer.newCursor
    const moved = took > 0 || (changes.length > 0 && advanced)
    const held = await readLogSnapshot(reader, account.id)
    const unsent = hasUnsentEvents(held, answer.vectorClock, stuck)
    if (moved || (unsent && page === undefined) || (unsent && changes.length > 0 && first.rejected.length > 0)) continue
    if (lost) state.cursor = null
    report.equal = Buffer.compare(merkleRoot(held.heads), answer.merkleRoot) === 0
    if (report.equal) return report
    // Roots differ although the clocks show nothing missing: either a fork, or the cursor skipped events.
    state.cursor = null
    again = await findForkPoint(reader, account.id, held, peer, signal, parted)
    if (!again) return report
    report.fork = again
    parted.add(again.device)
    // Exchange both branches and the events that depend on them.
    state.clock = rewindToFork(answer.vectorClock, again)
    stuck.clear()
  }
}

/**
 * Stores this page and all later ones, downloading the next while the previous is written. `counted` gives the vector clock
 * to send. Returns the last page and the number of new events. Always waits for pending writes, even on failure.
 */
async function pullPages(
  parts: OutboundDeps,
  first: SyncResponse,
  counted: (held: LogSnapshot) => VectorClock,
  report: SyncReport,
  signal: AbortSignal,
): Promise<{ answer: SyncResponse; took: number }> {
  const { reader, account, peer } = parts
  const storing: Promise<number>[] = []
  const store = ({ events }: SyncResponse): void => {
    const taken = storeReceived(parts, events, report)
    // Avoid an unhandled rejection before this is awaited.
    taken.catch(() => {})
    storing.push(taken)
  }
  let answer = first
  let took = 0
  try {
    store(first)
    while (answer.more) {
      signal.throwIfAborted()
      // Send the latest clock, since the peer scans every event the clock does not cover.
      const vectorClock = counted(await readLogSnapshot(reader, account.id))
      answer = await peer.exchange({ cursor: answer.newCursor, vectorClock, changes: [] }, signal)
      store(answer)
      took += (await storing.shift()) ?? 0
    }
    return { answer, took: took + ((await storing[0]) ?? 0) }
  } finally {
    await Promise.allSettled(storing)
  }
}

/** Pulls, without pushing, until `enough` is true or no events remain. Throws peer and storage errors. */
export async function pullUntil(parts: OutboundDeps, enough: () => Promise<boolean>, signal: AbortSignal): Promise<void> {
  const report: SyncReport = { pulled: 0, pushed: 0, refused: [], equal: false, lacks: 0 }
  const vectorClock = clockOf(await readLogSnapshot(parts.reader, parts.account.id))
  for (let cursor: SyncPosition | null = null, more = true; more && !(await enough());) {
    const answer = await parts.peer.exchange({ cursor, vectorClock, changes: [], ...(await parts.clocks.times()) }, signal)
    // The peer may be a thief, so it cannot relay a revoked device's events.
    await storeReceived(parts, answer.events, report, 'any')
    ;({ newCursor: cursor, more } = answer)
  }
}

/** Whether any entry of a vector clock advanced. */
const clockAdvanced = (before: VectorClock, after: VectorClock): boolean =>
  (Object.keys(after) as ChainId[]).some((chain) => (after[chain] ?? 0) > (before[chain] ?? 0))

/** Rewinds a vector clock to just before a fork. */
function rewindToFork(clock: VectorClock, parting: ForkPoint | undefined): VectorClock {
  if (!parting) return clock
  const { [parting.device]: _, ...rest } = clock
  return parting.seq > 1 ? { ...rest, [parting.device]: parting.seq - 1 } : rest
}

/** Stores received events and returns how many were new. */
export async function storeReceived(
  { account, accept }: OutboundDeps,
  events: readonly SignedEvent[],
  report: SyncReport,
  origin: EventOrigin = 'none',
): Promise<number> {
  if (events.length === 0) return 0
  let took = 0
  for (const { event, code, known } of await accept(account.id, events, origin)) {
    if (code !== undefined) report.refused.push({ by: 'here', event: event ? eventIdOf(event.id) : null, code })
    else if (!known) took++
  }
  report.pulled += took
  return took
}

/** Whether there are local events beyond `clock`, ignoring the chains in `without`. */
export const hasUnsentEvents = ({ heads }: LogSnapshot, clock: VectorClock, without: ReadonlySet<ChainId>): boolean =>
  heads.some(({ device, seq }) => seq > (clock[device] ?? 0) && !without.has(device))

/** Scheduling hooks and callbacks for the sync loop. */
export interface SyncLoopHooks {
  /** Resolves on the next local change or when the signal aborts. */
  changed(signal: AbortSignal): Promise<void>
  /** Resolves after the delay or when the signal aborts. */
  wait(milliseconds: number, signal: AbortSignal): Promise<void>
  /** Runs between syncs, replacing the default wait for a change or timeout. */
  meanwhile?(state: PeerState, report: SyncReport, signal: AbortSignal): Promise<void>
  /** A random number in [0, 1). */
  randomFraction(): number
  /** Called after each sync. */
  onReport?(report: SyncReport): unknown
  /** Called after each transfer of missing chunks and blobs. */
  onFilled?(report: FillReport): void
  onError?(error: unknown): void
}
/**
 * The idle polling interval and the bounds of the exponential backoff, in milliseconds. Polling is cheap, so the cap is low:
 * a node that comes back online catches up within a minute.
 */
export const syncDelays = { idle: 30_000, first: 1_000, most: 60_000 } as const

/**
 * Syncs on each local change and every 30 seconds, backing off after failures, until the signal aborts. Updates `state` in
 * place.
 */
export async function runSyncLoop(
  parts: OutboundDeps,
  { changed, wait, meanwhile, randomFraction, onReport, onFilled, onError }: SyncLoopHooks,
  signal: AbortSignal,
  state: PeerState = unknownPeer(),
): Promise<void> {
  let filling: Promise<void> | undefined
  const fill = async (lacksThere: boolean): Promise<void> => {
    if (filling || !parts.filling || !(lacksThere || (await parts.filling.count()) > 0)) return
    filling = parts.filling
      .once(signal)
      .then(onFilled, (error: unknown) => {
        if (!signal.aborted) onError?.(error)
      })
      .finally(() => {
        filling = undefined
      })
  }
  for (let failures = 0; !signal.aborted;) {
    const rest = new AbortController()
    const either = AbortSignal.any([signal, rest.signal])
    // Subscribe first, so changes made during the sync are not missed.
    const nextChange = changed(either)
    try {
      const report = await syncOnce(parts, state, signal)
      failures = 0
      await onReport?.(report)
      await fill(report.lacks > 0)
      await (meanwhile ? meanwhile(state, report, either) : Promise.race([nextChange, wait(syncDelays.idle, either)]))
    } catch (error) {
      if (signal.aborted) return
      if (!isVivimError(error, 'unavailable')) Object.assign(state, unknownPeer())
      onError?.(error)
      // One of the two nodes is paused until the other supplies its damaged parts.
      if (isVivimError(error, 'repair-needed')) await fill(true)
      const delay = backoff(syncDelays, ++failures)
      // Add jitter, so nodes that lost the same peer do not all reconnect at once.
      await wait(delay * (0.5 + randomFraction() / 2), signal)
    } finally {
      rest.abort()
    }
  }
  await filling
}
