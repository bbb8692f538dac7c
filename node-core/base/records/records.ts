/** Atomic updates of one account's records. */

import { AsyncLocalStorage } from 'node:async_hooks'
import { catalogue, isVivimError, VivimError } from '../../contract/errors.ts'
import type { PartOf } from '../../contract/events.ts'
import { everything, type Subject } from '../../contract/subjects.ts'
import type { Change, ChangedRecord } from '../../log/append.ts'
import { selectUndecided } from '../../log/beyond-cut.ts'
import { selectPausing } from '../../log/damage/rows.ts'
import type { Query } from '../../ports/storage.ts'
import { createLocks } from '../../util/lock.ts'
import { currentAllowance } from '../allowance.ts'
import { subjectsOf } from '../subjects.ts'
import { type Collection, recordId, recordName } from './collection.ts'
import { createCommits } from './commit.ts'
import { createDerived, type Derived } from './derived.ts'
import { createMemo, type Memo } from './memo.ts'
import {
  concurrentKeys,
  loadRecord,
  type Overruled,
  overruledVersions,
  type RecordReader,
  type RecordSource,
  recordReader,
} from './read.ts'
import { type Merged, partOf, replacementOf } from './versions.ts'

/** `get` sees this batch's own writes; `list`, `all` and `count` see committed records only. */
export interface RecordBatch extends RecordReader {
  put<T>(collection: Collection<T>, key: string, value: T): void
  /** Like `put`, for a key that cannot have a value yet, such as a random one. It saves the look-up. */
  add<T>(collection: Collection<T>, key: string, value: T): void
  delete<T>(collection: Collection<T>, key: string): void
  erase(version: Overruled): void
  /** Writes operational rows, which are not part of the log, in the same transaction. */
  execute(query: Query): void
  /** Runs `step` after the update's work, as its last part. */
  beforeCommit(step: () => Promise<void>): void
  /** Runs `callback` once the batch is durable. It must not throw. */
  afterCommit(callback: () => void): void
}
interface UpdateOptions {
  /**
   * Updates about different subjects run together and share a commit. Such an update must not depend on anything that one about
   * another subject writes. It still never overlaps an update without a subject.
   */
  subject?: string
}
export interface Records extends RecordReader, Derived, Pick<Memo, 'cached'> {
  /** Call this after each commit to the log, with the values that the log passes to a `CommitListener`. */
  invalidate(changed: readonly ChangedRecord[] | undefined, libraryOnly?: boolean): void
  /**
   * Call this before acting on the absence of a record, such as a block. Error: `unavailable` during a rebuild, and while a rule
   * is damaged or may be among a revoked device's waiting changes.
   */
  assertIndexed(options?: { despiteWaiting: boolean }): Promise<void>
  /** Whether a revoked device's changes wait for the user, and one of them may be a restriction. */
  isUndecided(): Promise<boolean>
  /** Like `assertIndexed`, for what the owner may read despite damage. */
  assertRebuilt(): Promise<void>
  /** The stored versions that lost to a deletion. */
  overruled(): Promise<Overruled[]>
  /** The keys that several computers wrote without knowing of each other, and that none has written since. */
  concurrent<T>(collection: Collection<T>): Promise<string[]>
  /** Remembered until the collection changes, so it is cheaper than looking up keys. */
  isEmpty<T>(collection: Collection<T>): Promise<boolean>
  /**
   * Runs `work`, then commits its writes in one transaction. Nothing is written if it throws. An account's updates run
   * one at a time, so `work` must not wait for the network. Calling `update` inside it fails: pass the batch on instead.
   * Errors: `forbidden` if this node's device may not share, `too-many-requests`, `unavailable`, those of an append.
   */
  update<Result>(work: (batch: RecordBatch) => Result | Promise<Result>, options?: UpdateOptions): Promise<Result>
}
export interface RecordsDeps extends RecordSource {
  append(account: number, changes: readonly Change[], root: undefined, queries: readonly Query[]): Promise<unknown>
  /** Called after a commit with the subjects of the records that it wrote or deleted. */
  announce?(subjects: readonly Subject[]): void
}

interface Write {
  collection: Collection<unknown>
  key: string
  /** Undefined for a deletion. */
  part: PartOf<'social.recorded'> | undefined
}

const NEW_RECORD: Merged<unknown> = { entry: undefined, history: {}, digests: [] }
const MAX_QUEUED_UPDATES = 2000

/** The update that the running code belongs to. Code that outlives its update finds it inactive. */
const currentUpdate = new AsyncLocalStorage<{ account: number; active: boolean }>()

export function createRecords(deps: RecordsDeps): Records {
  const committed = recordReader(deps)
  const inTurn = createLocks()
  const commits = createCommits((changes, queries) => deps.append(deps.account, changes, undefined, queries))
  const memo = createMemo()
  const { derived, outdate } = createDerived(committed)
  let queued = 0

  async function run<Result>(work: (batch: RecordBatch) => Result | Promise<Result>, isShared: boolean): Promise<Result> {
    await assertIndexed(deps, 'writing')
    const writes = new Map<string, Write>()
    // Only versions that `work` has read are replaced. One that sync brings in meanwhile stays, as a concurrent version.
    const seen = new Map<string, Merged<unknown>>()
    const queries: Query[] = []
    const steps: (() => Promise<void>)[] = []
    const callbacks: (() => void)[] = []
    const erased: Overruled[] = []
    const idOf = ({ name }: { name: string }, key: string): string => recordId(name, key)
    const load = <T>(collection: Collection<T>, key: string) =>
      loadRecord(deps, collection, recordName(deps.keys(), collection.name, key))
    const write = <T>(collection: Collection<T>, key: string, part: Write['part']): void =>
      void writes.set(idOf(collection, key), { collection, key, part })
    const result = await work({
      ...committed,
      async get(collection, key) {
        const written = writes.get(idOf(collection, key))
        if (written) return written.part && collection.schema.parse(written.part.value)
        const merged = await load(collection, key)
        // The caller may change the value, with which its next write is compared.
        const isCompared = typeof collection.merge === 'object'
        seen.set(idOf(collection, key), isCompared ? structuredClone(merged) : merged)
        return merged.entry?.value
      },
      put: (collection, key, value) => write(collection, key, partOf(collection, key, value)),
      add(collection, key, value) {
        seen.set(idOf(collection, key), NEW_RECORD)
        write(collection, key, partOf(collection, key, value))
      },
      delete: (collection, key) => write(collection, key, undefined),
      erase: (version) => void erased.push(version),
      execute: (query) => void queries.push(query),
      beforeCommit: (step) => void steps.push(step),
      afterCommit: (callback) => void callbacks.push(callback),
    })
    for (const step of steps) await step()
    const recorded: PartOf<'social.recorded'>[] = []
    const replaced = erased.map(({ digest }) => digest)
    const changed: ChangedRecord[] = erased.map(({ collection, key }) => ({ collection, key }))
    const subjects: Subject[] = erased.length > 0 ? [...everything] : []
    for (const [id, one] of writes) {
      const { collection, key, part } = one
      const before = seen.get(id) ?? (await load(collection, key))
      const replacement = replacementOf(one, before, deps)
      if (part ?? before.entry) subjects.push(...subjectsOf(collection.subject, key, (part ?? before.entry)?.value))
      recorded.push(...replacement.recorded)
      replaced.push(...replacement.replaced)
      changed.push({ collection: collection.name, key, group: part?.group })
    }
    if (recorded.length + replaced.length + queries.length > 0)
      await commits[isShared ? 'shared' : 'alone']({ recorded, replaced, changed, queries, allowance: currentAllowance() })
    for (const callback of callbacks) callback()
    deps.announce?.(subjects)
    return result
  }

  async function marked<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    const update = { account: deps.account, active: true }
    try {
      return await currentUpdate.run(update, work)
    } finally {
      update.active = false
    }
  }

  return {
    ...committed,
    assertIndexed: (options) => assertIndexed(deps, options?.despiteWaiting ? 'writing' : 'acting'),
    isUndecided: () =>
      memo.cached([], 'undecided', async () => (await deps.reader.get(selectUndecided, [deps.account])) !== undefined),
    assertRebuilt: () => assertIndexed(deps, 'reading'),
    overruled: () => overruledVersions(deps),
    concurrent: (collection) => concurrentKeys(deps, collection),
    cached: memo.cached,
    derived,
    invalidate(changed, libraryOnly) {
      memo.invalidate(changed, libraryOnly)
      if (!libraryOnly) outdate(changed)
    },
    isEmpty: (collection) =>
      memo.cached([collection], '\0empty', async () => (await committed.scan(collection, { limit: 1 })).rows.length === 0),
    update(work, { subject } = {}) {
      const outer = currentUpdate.getStore()
      if (outer?.active && outer.account === deps.account)
        return Promise.reject(new VivimError('internal', 'An update of records cannot start another. Pass the batch on.'))
      if (queued >= MAX_QUEUED_UPDATES) return Promise.reject(new VivimError('too-many-requests'))
      queued++
      return inTurn(subject, () => run((batch) => marked(() => work(batch)), subject !== undefined)).finally(() => queued--)
    },
  }
}

const REBUILDING = 'The index is being rebuilt.'
/** Whether work was refused because of a rebuild or a waiting decision. The commit that ends either starts the work again. */
export const isPostponed = (error: unknown): boolean =>
  isVivimError(error, 'unavailable') && (error.detail === REBUILDING || error.detail === catalogue['review-needed'].title)

const selectRebuilding = "SELECT account FROM projection WHERE name = 'records' AND (position IS NOT NULL OR version = 0)"
const selectUnreadable = `${selectPausing} UNION ALL ${selectUndecided} UNION ALL SELECT 0 FROM (${selectRebuilding} AND account = ?) r`

/** During a rebuild, existing records look absent, and an update would overwrite keys or ignore blocks. */
async function assertIndexed(
  { reader, account }: Pick<RecordSource, 'reader' | 'account'>,
  use: 'reading' | 'writing' | 'acting',
): Promise<void> {
  const found = await reader.all<{ paused: number }>(selectUnreadable, [account, account, account])
  if (found.some(({ paused }) => !paused)) throw new VivimError('unavailable', REBUILDING)
  if (use !== 'reading' && found.some(({ paused }) => paused === 1))
    throw new VivimError('unavailable', catalogue['repair-needed'].title)
  // Writing goes on, because revoking replaces keys and mailboxes at once.
  if (use === 'acting' && found.length > 0) throw new VivimError('unavailable', catalogue['review-needed'].title)
}

/** Like `Records.assertIndexed`, for a request that may concern any of `accounts`. */
export async function assertAllIndexed(reader: RecordSource['reader'], accounts: readonly { id: number }[]): Promise<void> {
  if (accounts.length < 2) return accounts[0] && (await assertIndexed({ reader, account: accounts[0].id }, 'acting'))
  const rows = await reader.all<{ account: number }>(selectRebuilding)
  if (rows.some(({ account }) => accounts.some(({ id }) => id === account))) throw new VivimError('unavailable', REBUILDING)
}
