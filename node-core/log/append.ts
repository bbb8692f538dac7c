/**
 * The write path for local changes: appends events and updates projections in one transaction.
 * Invariants: an account's events are numbered and chained without gaps, with increasing timestamps. A successful append is
 * durable with its projections; a failed one leaves no trace.
 */

import type { KeyObject } from 'node:crypto'
import { setImmediate } from 'node:timers/promises'
import { isVivimError, VivimError } from '../contract/errors.ts'
import { capabilityFor, type EventType, eventTypes, type PartOf } from '../contract/events.ts'
import type { Did } from '../contract/ids.ts'
import type { Clock, RandomBytes } from '../ports/clock.ts'
import type { Sealer } from '../ports/sealer.ts'
import type { Transaction, Transactor } from '../ports/storage.ts'
import { chunkOf, decodeChunk, encodeValue, openChunk, type SealedChunk, sealChunk } from './chunk.ts'
import { chunkKeyOf } from './chunk-place.ts'
import { updateDigestIndex } from './digest-index.ts'
import { compareHlc, type Head, type Hlc, limits, nextHlc, signEnvelope } from './envelope.ts'
import { unreportedForks } from './forks.ts'
import type { Projection, StoredEvent, StoredPart } from './projection.ts'
import { upToDateProjections } from './rebuild.ts'
import { reSign } from './redate.ts'
import { hasCapability, indexAuthorityEvent, isAuthority, updateCutoffs } from './stored-authority.ts'

/** An event to append, with unencoded parts. */
export type Change = { [T in EventType]: { type: T; parts: PartOf<T>[]; prepared?: unknown } }[EventType]
/** An event to append whose chunks were already encoded and encrypted. */
export interface PreparedChange {
  type: EventType
  chunks: SealedChunk[]
  prepared?: unknown
}
/** The result of appending one change. */
export interface Appended {
  id: Uint8Array
  position: number
}

/** The keys needed to sign and encrypt an account's events. */
export interface Signer {
  did: Did
  key: KeyObject
  sealer: Sealer
}
export interface LogDeps {
  storage: Transactor
  /** Returns the signer for a local account id, or undefined if the account is not open. */
  signer(account: number): Signer | undefined
  projections: readonly Projection[]
  clock: Clock
  random: RandomBytes
  /** Called after each commit to wake consumers. Must not throw. */
  onCommit?(account: number): void
}
export interface Log {
  /**
   * Signs and stores events as this node's device, or as the root key `as`. Root events depend on no clock or other chain.
   * Errors: `unavailable`, `event-revoked`, `event-fork`, `quota-exceeded`, `event-too-large`, `event-schema`, storage
   * errors.
   */
  append(account: number, changes: readonly (Change | PreparedChange)[], as?: Signer): Promise<Appended[]>
  /**
   * Appends a `device.forked` event for each unreported fork. Otherwise the next append does so first. Errors: as for
   * `append`.
   */
  reportForks(account: number): Promise<void>
  /**
   * Re-signs events timestamped after `latest` in one transaction and returns their count. Returns 0 if this device cannot
   * sign, or would lose its grant. See {@link reSign}.
   */
  redate(account: number, latest: number): Promise<number>
  /** Drops an account's cached chain state. Call it inside any transaction that stores other devices' events. */
  forget(account: number): void
}

/** Cached state of one device's chain. */
interface Chain {
  owner: Did
  signer: Signer
  device: number
  seq: number
  prev: Uint8Array | null
  position: number
  time: Hlc
  deps: Head[]
  /** If true, timestamps only increment the counter and ignore the wall clock. */
  timeless: boolean
  /** Events and chunks written by this process that are not yet in the digest index. */
  unnamed: number
  /** Cached after the first event that needs the `share` capability. */
  mayShare?: boolean
}
interface PendingAppend {
  account: number
  changes: readonly (Change | PreparedChange)[]
  as: Signer | undefined
  resolve(done: Appended[]): void
  reject(error: unknown): void
}
/** Maximum changes per group commit, to keep transactions short. */
const MAX_GROUP_CHANGES = 64
/** Events and chunks per digest index update, which takes a few milliseconds. */
const INDEX_BATCH = 512

/** Opens the log over a store. */
export function createLog(parts: LogDeps): Log {
  const chains = new Map<number, Chain>()
  const waiting: PendingAppend[] = []
  let running = false

  async function drain(): Promise<void> {
    running = true
    for (;;) {
      // Let pending messages from other threads arrive, so that their appends share this commit.
      await setImmediate()
      const group = nextGroup(waiting)
      if (group.length === 0) break
      const failed = await commit(group)
      if (!failed) continue
      // Retry individually so that one bad append does not fail the group.
      for (const one of group) {
        const alone = group.length > 1 ? await commit([one]) : failed
        if (alone) one.reject(alone.error)
      }
    }
    running = false
  }

  const enqueue = (account: number, changes: PendingAppend['changes'], as: Signer | undefined): Promise<Appended[]> =>
    new Promise((resolve, reject) => {
      waiting.push({ account, changes, as, resolve, reject })
      if (!running) void drain()
    })

  async function commit(group: readonly PendingAppend[]): Promise<{ error: unknown } | undefined> {
    const accounts = new Set(group.map((one) => one.account))
    let results: Appended[][]
    try {
      results = await parts.storage.transaction(async (tx) => {
        const out: Appended[][] = []
        for (const one of group) out.push(await write(tx, one))
        return out
      })
    } catch (error) {
      for (const account of accounts) chains.delete(account)
      return { error }
    }
    // Notify before resolving, so that callers never read a stale cache.
    for (const account of accounts) parts.onCommit?.(account)
    for (const [n, one] of group.entries()) one.resolve(results[n] ?? [])
    return undefined
  }

  async function write(
    tx: Transaction,
    { account, changes, as }: Pick<PendingAppend, 'account' | 'changes' | 'as'>,
  ): Promise<Appended[]> {
    const signer = as ?? parts.signer(account)
    if (!signer) throw new VivimError('unavailable', 'The account is not open.')
    const cached = chains.get(account)
    // A root key signs only authority events.
    const timeless = as !== undefined && changes.every(({ type }) => isAuthority(type))
    const chain = cached?.signer.did === signer.did ? cached : await loadChain(tx, account, signer, timeless)
    chains.set(account, chain)
    const reports = cached === chain || as ? [] : await unreportedForks(tx, account, signer)
    return (await put(tx, account, signer, chain, [...reports, ...changes])).slice(reports.length)
  }

  async function put(
    tx: Transaction,
    account: number,
    signer: Signer,
    chain: Chain,
    changes: readonly (Change | PreparedChange)[],
  ): Promise<Appended[]> {
    if (changes.length === 0) return []
    if (changes.some(({ type }) => capabilityFor(type) === 'share')) {
      // Other devices would reject the event, and with it the rest of this chain.
      chain.mayShare ||= await hasCapability(tx, account, chain.owner, signer, 'share')
      if (!chain.mayShare) throw new VivimError('forbidden', 'This device was not given permission to share.')
    }
    const ready = changes.map((change) =>
      'chunks' in change ? change.chunks : sealParts(account, change, signer.sealer, parts.random),
    )
    const bytes = ready.flat().reduce((sum, chunk) => sum + chunk.sealed.length, 0)
    // An account at its quota must still be able to delete.
    if (!changes.every(({ type }) => /[.-](deleted|erased|undone)$/.test(type))) await assertWithinQuota(tx, account, bytes)
    const current = await upToDateProjections(tx, account, parts.projections)
    const out: Appended[] = []
    let authority = false
    for (const [n, change] of changes.entries()) {
      const event = await insert(tx, account, chain, change, ready[n] ?? [], chain.timeless ? 0 : parts.clock.now())
      for (const projection of current) await projection.apply(tx, event)
      out.push({ id: event.id, position: event.position })
      if (!isAuthority(event.type)) continue
      authority = true
      await indexAuthorityEvent(tx, account, event.position)
    }
    const { device, seq, prev, position, time } = chain
    await tx.run(upsertDevice, [
      account,
      device,
      signer.did,
      INITIAL_SEGMENT,
      null,
      1,
      seq,
      prev,
      position,
      time[0],
      time[1],
      bytes,
    ])
    if (authority) await updateCutoffs(tx, account, signer.sealer)
    chain.unnamed += changes.length + ready.flat().length
    if (chain.unnamed >= INDEX_BATCH) {
      await updateDigestIndex(tx, account)
      chain.unnamed = 0
    }
    return out
  }

  return {
    forget: (account) => void chains.delete(account),
    append: (account, changes, as) => (changes.length === 0 ? Promise.resolve([]) : enqueue(account, changes, as)),
    async reportForks(account) {
      await enqueue(account, [], undefined)
    },
    async redate(account, latest) {
      const signer = parts.signer(account)
      if (!signer) throw new VivimError('unavailable', 'The account is not open.')
      try {
        const count = await parts.storage.transaction((tx) => {
          chains.delete(account)
          const say = async (change: PreparedChange) => {
            const [said] = await write(tx, { account, changes: [change], as: undefined })
            if (!said) throw new VivimError('internal')
            return said.id
          }
          return reSign(tx, account, { latest, signer, random: parts.random, say })
        })
        if (count > 0) parts.onCommit?.(account)
        return count
      } catch (error) {
        chains.delete(account)
        if (isVivimError(error, 'event-revoked', 'event-fork')) return 0
        throw error
      }
    },
  }
}

/** The initial segment's id. A device never appends to its own forked chain. */
const INITIAL_SEGMENT = new Uint8Array()

/** Dequeues the appends for one transaction. */
function nextGroup(waiting: PendingAppend[]): PendingAppend[] {
  let size = 0
  let end = 0
  while (end < waiting.length && (end === 0 || size + (waiting[end]?.changes.length ?? 0) <= MAX_GROUP_CHANGES))
    size += waiting[end++]?.changes.length ?? 0
  return waiting.splice(0, end)
}

async function insert(
  tx: Transaction,
  account: number,
  chain: Chain,
  change: Change | PreparedChange,
  chunks: readonly SealedChunk[],
  now: number,
): Promise<StoredEvent> {
  if (chunks.length > limits.chunks) throw new VivimError('event-too-large', `${chunks.length} parts.`)
  const { signer, deps, prev } = chain
  chain.time = nextHlc(chain.time, now)
  chain.seq += 1
  chain.position += 1
  const signed = signEnvelope(
    {
      owner: chain.owner,
      device: signer.did,
      seq: chain.seq,
      prev,
      deps,
      time: chain.time,
      type: change.type,
      chunks: chunks.map((chunk) => chunk.digest),
    },
    signer.key,
  )
  chain.prev = signed.id
  chain.deps = []
  await tx.run(insertEvent, [
    account,
    chain.position,
    signed.id,
    chain.device,
    chain.seq,
    chain.time[0],
    chain.time[1],
    change.type,
    signed.bytes,
  ])
  const stored: StoredPart[] = []
  for (const [part, chunk] of chunks.entries()) {
    const place = chunkKeyOf(account, chain.position, part)
    await tx.run(insertChunk, [place, chunk.digest, chunk.size, chunk.sealed])
    const value =
      'chunks' in change
        ? () => decodeChunk(openChunk(account, chunk.digest, chunk.sealed, signer.sealer))
        : () => change.parts[part]
    stored.push({ chunk: place, digest: chunk.digest, value })
  }
  return {
    account,
    owner: chain.owner,
    position: chain.position,
    id: signed.id,
    device: signer.did,
    seq: chain.seq,
    time: chain.time,
    type: change.type,
    parts: stored,
    ...('prepared' in change ? { prepared: change.prepared } : {}),
  }
}

function sealParts(account: number, change: Change, sealer: Sealer, random: RandomBytes): SealedChunk[] {
  return change.parts.map((part) => {
    const checked = eventTypes[change.type].safeParse(part)
    if (!checked.success) throw new VivimError('event-schema', change.type, { cause: checked.error })
    return sealChunk(account, chunkOf(encodeValue(part), random), sealer)
  })
}

export const insertEvent =
  'INSERT INTO event (account, position, id, device, seq, milliseconds, counter, type, envelope) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)'
export const insertChunk = 'INSERT INTO chunk (id, digest, size, sealed) VALUES (?, ?, ?, ?)'
export const upsertDevice = `INSERT INTO device (account, id, did, part, parent, first, seq, head, position, milliseconds, counter, used)
  VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
  ON CONFLICT (account, id) DO UPDATE SET seq = excluded.seq, head = excluded.head, position = excluded.position,
    milliseconds = excluded.milliseconds, counter = excluded.counter, used = device.used + excluded.used`

/** Selects the quota (0: unlimited) and the bytes used by the log and files. */
export const selectUsed =
  'SELECT quota, files + (SELECT coalesce(sum(used), 0) FROM device d WHERE d.account = a.id) AS used FROM account a WHERE id = ?'

/** Throws `quota-exceeded` if `bytes` more would exceed the account's quota. */
export async function assertWithinQuota(tx: Transaction, account: number, bytes: number): Promise<void> {
  const row = await tx.get<{ quota: number; used: number }>(selectUsed, [account])
  if (row && row.quota !== 0 && row.used + bytes > row.quota) throw new VivimError('quota-exceeded')
}

interface DeviceRow {
  id: number
  did: Did
  part: Uint8Array
  seq: number
  head: Uint8Array
  milliseconds: number
  counter: number
  /** Log position of the head event. */
  position: number
  cut: number | null
}
const selectDevices =
  'SELECT id, did, part, seq, head, milliseconds, counter, position, cut FROM device WHERE account = ? ORDER BY did'

/** Loads a device's chain head and the heads of other devices that have advanced since. */
async function loadChain(tx: Transaction, account: number, signer: Signer, timeless: boolean): Promise<Chain> {
  const owner = await tx.get<{ did: Did; named: number }>('SELECT did, named FROM account WHERE id = ?', [account])
  if (!owner) throw new VivimError('not-found')
  const devices = await tx.all<DeviceRow>(selectDevices, [account])
  const parts = devices.filter((device) => device.did === signer.did)
  const isForked = parts.some(({ part }) => part.length > 0)
  // Peers reject events on a forked chain, except those of a root key, which extends its longest segment.
  if (isForked && !timeless) throw new VivimError('event-fork')
  const own = parts.toSorted((a, b) => b.seq - a.seq || Buffer.compare(a.part, b.part))[0]
  // Any further event from a revoked device would be void.
  if (own && own.cut !== null) throw new VivimError('event-revoked')
  const times = (timeless ? devices.filter((device) => device === own) : devices).map(
    (device): Hlc => [device.milliseconds, device.counter],
  )
  // The first event of a root-authorized device lists no dependencies.
  const seen = own && own.seq > 1 ? own.position : 0
  return {
    owner: owner.did,
    signer,
    device: own?.id ?? devices.reduce((most, device) => Math.max(most, device.id), 0) + 1,
    seq: own?.seq ?? 0,
    prev: own?.head ?? null,
    // Positions are never reused, even if the last indexed events were removed.
    position: devices.reduce((most, device) => Math.max(most, device.position), owner.named),
    time: times.reduce((newest, time) => (compareHlc(time, newest) > 0 ? time : newest), [0, 0]),
    deps: timeless ? [] : newestOfEach(devices.filter((device) => device !== own && device.position > seen)),
    timeless,
    unnamed: 0,
  }
}

/** One head per device. For a forked device, uses the last one stored; the fork report references the rest. */
function newestOfEach(devices: readonly DeviceRow[]): Head[] {
  const newest = new Map<Did, DeviceRow>()
  for (const device of devices) if (device.position > (newest.get(device.did)?.position ?? 0)) newest.set(device.did, device)
  return [...newest.values()].map(({ did, seq, head }) => ({ device: did, seq, id: head }))
}
