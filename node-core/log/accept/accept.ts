/**
 * Validates and stores events signed by the account's other devices (see docs/reference/protocol.md). Each rejected event gets an error
 * code.
 * Invariants:
 * - Every stored event extends its chain.
 * - Only verified signatures are stored. An unsigned event commits together with a later signed event of its run.
 * - An accepted event is durable with its projections; a rejected one leaves no trace.
 * - While other writers are active, transactions take about {@link STEP_MS} at most.
 */
import { setImmediate } from 'node:timers/promises'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import { isManagement } from '../../contract/events.ts'
import type { Clock } from '../../ports/clock.ts'
import type { Transactor } from '../../ports/storage.ts'
import { isEventValid } from '../authority.ts'
import { noteHeld } from '../beyond-cut.ts'
import { updateDigestIndex } from '../digest-index.ts'
import type { Projection, ProjectionBatch } from '../projection.ts'
import { assertWithinQuota } from '../quota.ts'
import { upToDateProjections } from '../rebuild.ts'
import { isCoveredBySignatures, verifyRuns } from '../run.ts'
import { forkChain } from '../split.ts'
import { indexAuthorityEvent, updateCutoffs } from '../stored-authority.ts'
import { type CachedAuthority, loadChains, type StoredDevice } from './chains.ts'
import type { IncomingEvent, ReadyEvent } from './check.ts'
import { type BatchLimits, nextEventBatch } from './group.ts'
import { insert, saveDevice } from './insert.ts'
import { type AcceptContext, type Outcome, toRejection, validateIncoming } from './validate.ts'

export type { EventOrigin, Outcome } from './validate.ts'

export interface AcceptDeps {
  storage: Transactor
  projections: readonly Projection[]
  clock: Clock
  /** Time of the last local write, in monotonic milliseconds. */
  wroteAt(): number
  /** Called inside each storing transaction to invalidate cached chain state. */
  onChains(account: number): void
  /** Called after each commit. */
  onCommit?(account: number): void
  /** Called after a commit that detected a fork. */
  onFork?(account: number): void
}

/** Target transaction duration while other writers are active. */
const STEP_MS = 40
/** Other writers count as idle after this long without a write. */
const IDLE_AFTER_MS = 5000
/** Minimum batch size. This many small events fit in {@link STEP_MS}, even if system load inflates the measurement. */
const MIN_BATCH_EVENTS = 256
const BUSY_BYTES = 512 * 1024
/** Batch size when no other writer is active (about 150 ms). Larger batches amortize projection page writes. */
const IDLE_BATCH: BatchLimits = { events: 1024, bytes: 1024 * 1024 }
/** Events and chunks per digest index update. Digests are random, so each update rewrites most index pages. */
const INDEX_BATCH = 4096

/** Creates a function that accepts events in order and returns an outcome for each. Errors: storage errors, `quota-exceeded`. */
export function createAccept(parts: AcceptDeps) {
  const authorities = new Map<number, CachedAuthority>()
  const unnamed = new Map<number, number>()
  /** Duration of the last transaction, excluding queueing and disk sync, which do not depend on batch size. */
  let worked = 0
  /** Adaptive batch size, used while other writers are active. */
  let size: number = MIN_BATCH_EVENTS
  const step = (): BatchLimits =>
    parts.clock.monotonic() - parts.wroteAt() < IDLE_AFTER_MS ? { events: size, bytes: BUSY_BYTES } : IDLE_BATCH

  /** Stores a batch in one transaction. Adds rejected and duplicate events to `barred`. */
  async function storeAll(call: AcceptContext, events: readonly ReadyEvent[], barred: Set<ReadyEvent>): Promise<Outcome[]> {
    const { account, sealer } = call
    const outcomes = await parts.storage.transaction(async (tx) => {
      const started = parts.clock.monotonic()
      parts.onChains(account)
      let stored = await loadChains(tx, account, sealer, authorities.get(account))
      // The authority is mutated below, so cache it again only after the commit.
      authorities.delete(account)
      const current = (await upToDateProjections(tx, account, parts.projections)).map(batchFor)
      const out: Outcome[] = []
      const bytes = new Map<StoredDevice, number>()
      const kept = new Set<ReadyEvent>()
      let fresh = 0
      let total = 0
      let reported = false
      let unsettled = false
      let forked = false
      const save = async (): Promise<void> => {
        for (const [device, added] of bytes) await saveDevice(tx, account, device, added)
        bytes.clear()
      }
      for (const ready of events) {
        const { forks, ...outcome } = await validateIncoming(tx, call, stored, ready, parts.clock.now())
        out.push(outcome)
        if ((outcome.code !== undefined && !outcome.kept) || outcome.known || !outcome.event) {
          barred.add(ready)
          continue
        }
        kept.add(ready)
        if (forks) {
          await save()
          stored = await forkChain(tx, account, sealer, stored, ready.signed)
          forked = true
        }
        if (ready.signed.envelope.type === 'account.succeeded') {
          await save()
          if (reported || unsettled) await updateCutoffs(tx, account, sealer)
          await noteHeld(tx, account)
        }
        const counts = isEventValid(stored.chains.authority, outcome.event)
        const device = await insert(tx, account, stored, ready, counts ? current : [])
        bytes.set(device, (bytes.get(device) ?? 0) + ready.bytes)
        total += ready.bytes
        fresh += 1 + ready.parts.length
        unsettled ||= !counts
        if (isManagement(ready.signed.envelope.type)) {
          reported = true
          await indexAuthorityEvent(tx, account, device.position)
        }
        if (!forks) continue
        // The fork added a segment and may have changed others, so reload.
        await save()
        stored = await loadChains(tx, account, sealer, undefined)
      }
      if (!isCoveredBySignatures(kept))
        throw new VivimError('event-signature', 'The signed event that authenticates it was not stored.')
      for (const applied of current) await applied.end(tx)
      await assertWithinQuota(tx, account, total)
      await save()
      if (reported || unsettled || forked) await updateCutoffs(tx, account, sealer)
      const waiting = (unnamed.get(account) ?? 0) + fresh
      if (waiting >= INDEX_BATCH) await updateDigestIndex(tx, account)
      unnamed.set(account, waiting >= INDEX_BATCH ? 0 : waiting)
      worked = parts.clock.monotonic() - started
      return { out, forked, authority: reported || forked ? undefined : stored.authority }
    })
    if (outcomes.authority) authorities.set(account, outcomes.authority)
    if (outcomes.out.some(({ code, known, kept }) => kept || (code === undefined && !known))) parts.onCommit?.(account)
    if (outcomes.forked) parts.onFork?.(account)
    return outcomes.out
  }

  /** If a batch fails, retries each event alone with its own signature, so that one bad event cannot fail the rest. */
  async function store(call: AcceptContext, events: readonly ReadyEvent[], barred = new Set<ReadyEvent>()): Promise<Outcome[]> {
    try {
      return await storeAll(call, events, barred)
    } catch (error) {
      if (isVivimError(error) && !error.code.startsWith('event-')) throw error
      if (isVivimError(error, 'event-signature')) {
        // The event carrying the run's signature was not stored. Verify the run again without it.
        await verifyRuns(events, barred)
        return await store(call, events, barred)
      }
      const [only] = events
      if (events.length > 1 || !only) {
        await verifyRuns(events, new Set(events))
        const out: Outcome[] = []
        for (const one of events) out.push(...(await store(call, [one])))
        return out
      }
      return [{ event: eventRefOf(only), ...toRejection(error) }]
    }
  }

  async function take(call: AcceptContext, incoming: readonly IncomingEvent[], before: Promise<unknown>): Promise<Outcome[]> {
    const outcomes: Outcome[] = []
    const prepare = (from: number) => {
      const group = nextEventBatch(call, incoming, from, step())
      const sound = group.flatMap((one) => (one.value ? [one.value] : []))
      const proved = verifyRuns(sound)
      proved.catch(() => {})
      return { group, sound, proved }
    }
    let ready = prepare(0)
    await before
    for (let from = 0; from < incoming.length;) {
      // Yield to other writers.
      await setImmediate()
      const { group, sound, proved } = ready
      // Verify the next batch's signatures while this batch is stored.
      ready = prepare(from + group.length)
      await proved
      const stored = sound.length > 0 ? await store(call, sound) : []
      for (const one of group) outcomes.push(one.value ? (stored.shift() ?? {}) : toRejection(one.error))
      from += group.length
      if (worked < STEP_MS / 2) size = Math.min(size * 2, IDLE_BATCH.events / 2)
      else if (worked > STEP_MS) size = Math.max(MIN_BATCH_EVENTS, size >> 1)
    }
    return outcomes
  }

  /** The latest call per account. */
  const last = new Map<number, Promise<unknown>>()
  // Calls are prepared concurrently but stored in order, because later events may depend on earlier ones.
  function accept(call: AcceptContext, incoming: readonly IncomingEvent[]): Promise<Outcome[]> {
    const taken = take(call, incoming, last.get(call.account) ?? Promise.resolve())
    last.set(
      call.account,
      taken.catch(() => {}),
    )
    return taken
  }
  /** Drops the cached state of an account that was closed. */
  accept.forget = (account: number): void => {
    for (const cache of [authorities, unnamed, last]) cache.delete(account)
  }
  return accept
}

const batchFor = (projection: Projection): ProjectionBatch =>
  projection.batch?.() ?? { apply: (tx, event) => projection.apply(tx, event), end: async () => {} }

const eventRefOf = ({ signed: { id, envelope } }: ReadyEvent) => ({ id, device: envelope.device, seq: envelope.seq })
