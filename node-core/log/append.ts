/**
 * The write path for local changes: appends events and updates projections in one transaction.
 * Invariants: an account's events are numbered and chained without gaps, with increasing timestamps. A successful append is
 * durable with its projections; a failed one leaves no trace.
 */

import { setImmediate } from 'node:timers/promises'
import { isVivimError, VivimError } from '../contract/errors.ts'
import { capabilityFor, type EventType, eventTypes, isLibraryContent, isManagement, type PartOf } from '../contract/events.ts'
import type { Did } from '../contract/ids.ts'
import type { Clock, RandomBytes } from '../ports/clock.ts'
import type { Sealer } from '../ports/sealer.ts'
import type { Query, Transaction, Transactor } from '../ports/storage.ts'
import { chunkKeyOf, insertChunk } from './chunk-place.ts'
import { updateDigestIndex } from './digest-index.ts'
import { chunkOf, decodeChunk, encodeValue, openChunk, type SealedChunk, sealChunk } from './encoding/chunk.ts'
import { limits, nextHlc, signEnvelope } from './encoding/envelope.ts'
import { endOfChain, unreportedForks } from './forks.ts'
import { type Chain, loadChain, type Signer } from './own-chain.ts'
import type { Projection, StoredEvent, StoredPart } from './projection.ts'
import { assertWithinQuota } from './quota.ts'
import { upToDateProjections } from './rebuild.ts'
import { reSign } from './redate.ts'
import { hasCapability, indexAuthorityEvent, isAuthority, updateCutoffs } from './stored-authority.ts'

/** An event to append, with unencoded parts. */
export type Change = { [T in EventType]: { type: T; parts: PartOf<T>[]; prepared?: unknown } }[EventType] & {
  /** The fraction of the quota that the account may fill with this change. Infinity marks a protective one. */
  allowance?: number
  /** Set on changes that only write or erase records. Together, an append's changes list all of those records. */
  records?: readonly ChangedRecord[]
  /** See {@link revocationOf}. */
  revokes?: Did
}
export interface ChangedRecord {
  collection: string
  key: string
  /** The group of the new value. */
  group?: string | undefined
}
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

export interface LogDeps {
  storage: Transactor
  /** Returns the signer for a local account id, or undefined if the account is not open. */
  signer(account: number): Signer | undefined
  projections: readonly Projection[]
  clock: Clock
  random: RandomBytes
  /**
   * Called after each commit, and must not throw. `contentOnly`: it only added library content, such as notes and tags.
   * `records` is set if the commit did nothing else but change these records.
   */
  onCommit?(
    account: number,
    contentOnly?: boolean,
    records?: readonly ChangedRecord[],
    midImport?: boolean,
    libraryOnly?: boolean,
  ): void
}
export interface Log {
  /**
   * Signs and stores events as this node's device, or as the root key `as`. Root events depend on no clock or other chain.
   * `queries` write operational rows in the same transaction, before the events.
   * Errors: `unavailable`, `event-revoked`, `event-fork`, `quota-exceeded`, `event-too-large`, `event-schema`, storage
   * errors.
   */
  append(
    account: number,
    changes: readonly (Change | PreparedChange)[],
    as?: Signer,
    queries?: readonly Query[],
  ): Promise<Appended[]>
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

interface PendingAppend {
  account: number
  changes: readonly (Change | PreparedChange)[]
  as: Signer | undefined
  queries: readonly Query[]
  result?: Appended[]
  resolve(done: Appended[]): void
  reject(error: unknown): void
}
/** Maximum changes per group commit, to keep transactions short. */
const MAX_GROUP_CHANGES = 64
/** Events and chunks per digest index update, which takes a few milliseconds. */
const INDEX_BATCH = 512

/** The changes of one append have the same allowance. */
export const allowanceOf = ([first]: readonly object[]): number => (first && 'allowance' in first ? Number(first.allowance) : 1)

/**
 * Revokes a device after its last stored event, which is looked up in the same transaction. An event that arrived in between would
 * become void after it had erased the records that it replaced.
 */
export const revocationOf = (device: Did): Change => ({ type: 'device.revoked', parts: [], revokes: device })

/** Opens the log over a store. */
export function createLog(parts: LogDeps): Log {
  const chains = new Map<number, Chain>()
  const waiting: PendingAppend[] = []
  /** Accounts whose next commit includes fork reports. */
  const reported = new Set<number>()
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

  const enqueue: Log['append'] = (account, changes, as, queries = []) =>
    new Promise((resolve, reject) => {
      waiting.push({ account, changes, as, queries, resolve, reject })
      if (!running) void drain()
    })

  async function commit(group: readonly PendingAppend[]): Promise<{ error: unknown } | undefined> {
    const byAccount = Map.groupBy(group, ({ account }) => account)
    try {
      await parts.storage.transaction(async (tx) => {
        // Accounts are independent, so over a network their statements can share round trips.
        const lanes = (tx.pipelined ? [...byAccount.values()] : [group]).map(async (appends) => {
          for (const one of appends) {
            for (const { sql, parameters } of one.queries) await tx.run(sql, parameters)
            one.result = await write(tx, one)
          }
        })
        // No lane may still be running at the rollback.
        await Promise.allSettled(lanes)
        await Promise.all(lanes)
      })
    } catch (error) {
      for (const account of byAccount.keys()) chains.delete(account)
      return { error }
    }
    // Notify before resolving, so that callers never read a stale cache.
    for (const [account, own] of byAccount) {
      const hasReports = reported.delete(account)
      parts.onCommit?.(
        account,
        !hasReports && own.every(isContentOnly),
        hasReports ? undefined : recordsChangedBy(own),
        !hasReports && own.every(isImportBatch),
        !hasReports && own.every(isLibraryOnly),
      )
    }
    for (const one of group) one.resolve(one.result ?? [])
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
    if (reports.length > 0) reported.add(account)
    const all: (Change | PreparedChange)[] = [...reports]
    for (const change of changes) {
      const device = 'revokes' in change && change.revokes
      all.push(device ? { type: 'device.revoked', parts: [{ device, ...(await endOfChain(tx, account, device)) }] } : change)
    }
    return (await put(tx, account, signer, chain, all)).slice(reports.length)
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
    // An account at its quota must still be able to delete, and to lock out a lost device.
    if (!changes.every(({ type }) => /[.-](deleted|erased|undone|revoked|reviewed|succeeded)$/.test(type)))
      await assertWithinQuota(tx, account, bytes, allowanceOf(changes))
    const current = await upToDateProjections(tx, account, parts.projections)
    const out: Appended[] = []
    let authority = false
    for (const [n, change] of changes.entries()) {
      const event = await insert(tx, account, chain, change, ready[n] ?? [], chain.timeless ? 0 : parts.clock.now())
      for (const projection of current) await projection.apply(tx, event)
      out.push({ id: event.id, position: event.position })
      if (!isManagement(event.type)) continue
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
    append: (account, changes, as, queries) =>
      changes.length === 0 && !queries?.length ? Promise.resolve([]) : enqueue(account, changes, as, queries),
    async reportForks(account) {
      await enqueue(account, [])
    },
    async redate(account, latest) {
      const signer = parts.signer(account)
      if (!signer) throw new VivimError('unavailable', 'The account is not open.')
      try {
        const count = await parts.storage.transaction((tx) => {
          chains.delete(account)
          const say = async (change: PreparedChange) => {
            const [written] = await write(tx, { account, changes: [change], as: undefined })
            if (!written) throw new VivimError('internal')
            return written.id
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

const isImportBatch = ({ changes }: PendingAppend): boolean =>
  changes.every(
    ({ type, prepared }) => type === 'imports.vouched' || (type === 'library.conversations-imported' && prepared !== undefined),
  )
const isLibraryOnly = ({ changes }: PendingAppend): boolean => changes.every(({ type }) => /^(?:library|imports)\./.test(type))
const isContentOnly = ({ changes }: PendingAppend): boolean => changes.every(({ type }) => isLibraryContent(type))

function recordsChangedBy(appends: readonly PendingAppend[]): ChangedRecord[] | undefined {
  const others = appends.flatMap(({ changes }) => changes).filter(({ type }) => !isLibraryContent(type))
  const lists = others.map((change) => ('records' in change ? change.records : undefined))
  return lists.every((list) => list !== undefined) ? lists.flat() : undefined
}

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
    await insertChunk(tx, account, place, chunk)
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
export const upsertDevice = `INSERT INTO device (account, id, did, part, parent, first, seq, head, position, milliseconds, counter, used)
  VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
  ON CONFLICT (account, id) DO UPDATE SET seq = excluded.seq, head = excluded.head, position = excluded.position,
    milliseconds = excluded.milliseconds, counter = excluded.counter, used = device.used + excluded.used`
