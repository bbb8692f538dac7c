import { setImmediate, setTimeout } from 'node:timers/promises'
import { createKeyring } from '../../account/identity/keyring.ts'
import { recordsProjection } from '../../base/records/projection.ts'
import type { CheckOptions, Writer } from '../../base/writer.ts'
import { ignoreErrors, isVivimError, throwIfCancelled, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { applyArrived } from '../../library/conversations/files/blobs-awaited.ts'
import { libraryProjection } from '../../library/conversations/projection/projection.ts'
import { reindexStep } from '../../library/conversations/projection/upgrade.ts'
import { documentIndex } from '../../library/search/document-index.ts'
import { mergeOnce } from '../../library/search/merge/merge.ts'
import { postStorage } from '../../library/search/posts/tables.ts'
import { changePostIndex } from '../../library/search/posts/write.ts'
import { createAccept } from '../../log/accept/accept.ts'
import { type Change, type ChangedRecord, createLog, type PreparedChange } from '../../log/append.ts'
import { restoreEvent } from '../../log/damage/events.ts'
import { assertNotPaused, openDamage, settlements } from '../../log/damage/rows.ts'
import { type Scan, scanLog } from '../../log/damage/scan.ts'
import { chunkOf, sealChunk } from '../../log/encoding/chunk.ts'
import type { Projection } from '../../log/projection.ts'
import { markCurrent, outdated, rebuild } from '../../log/rebuild.ts'
import { refill } from '../../log/refill.ts'
import { upgradeCutoffs } from '../../log/stored-authority.ts'
import { checkTables, planRebuild } from '../../operations/damage/tables-check.ts'
import type { Clock, RandomBytes } from '../../ports/clock.ts'
import type { Storage } from '../../ports/storage.ts'
import { createExecutor } from './execute.ts'

export interface WriterDeps {
  storage: Storage
  /** In addition to those of every store. */
  projections?: readonly Projection[]
  clock: Clock
  random: RandomBytes
  readBlob(owner: Did, id: string): Promise<Uint8Array>
  onCommit(
    account: number,
    contentOnly?: boolean,
    records?: readonly ChangedRecord[],
    midImport?: boolean,
    libraryOnly?: boolean,
  ): void
  /** Called when any device's chain forks, including this node's. */
  onFork?(account: number): void
  onRebuild?(projection: string, position: number): void
}

const SLOW_REST_MS = 200

export function createWriter(deps: WriterDeps): Writer {
  const { storage, clock, random, readBlob, onCommit, onFork, onRebuild } = deps
  const keyring = createKeyring(random)
  const documents = documentIndex((account) => keyring.searchSealer(account), random)
  const projections = [
    libraryProjection({ keysOf: (account) => keyring.keysOf(account), documents, readBlob }),
    recordsProjection(keyring.keysOf),
    ...(deps.projections ?? []),
  ]
  const log = createLog({ storage, signer: (account) => keyring.signer(account), projections, clock, random, onCommit })
  const forked = new Set<number>()
  let wroteAt = Number.NEGATIVE_INFINITY
  const accept = createAccept({
    storage,
    projections,
    clock,
    onCommit,
    wroteAt: () => wroteAt,
    onChains: (account) => log.forget(account),
    onFork: (account) => void forked.add(account),
  })
  /** Records detected forks in the log, so every other device learns of them. */
  const sayForks = async (account: number): Promise<void> => {
    if (!forked.delete(account)) return
    await log.reportForks(account).catch((error: unknown) => {
      if (!isVivimError(error, 'event-fork', 'event-revoked')) throw error
      // This device cannot write. Retry once it has a new key; other devices may report the fork first.
      forked.add(account)
    })
    onFork?.(account)
  }
  const next = new Map<number, number>()
  const stopping = new AbortController()
  const named = (name: string) => {
    const projection = projections.find((one) => one.name === name)
    if (!projection) throw new VivimError('not-found', `There is no projection “${name}”.`)
    return projection
  }
  const scanOf = (account: number, { withSignatures, slowly }: CheckOptions = {}): Scan => ({
    account,
    sealer: keyring.keysOf(account).sealer,
    projections,
    withSignatures,
    async rest() {
      await (slowly ? setTimeout(SLOW_REST_MS) : setImmediate())
      throwIfCancelled(stopping.signal)
    },
  })
  /** Announces a change to the log or to its damage that added no event. */
  function changedInPlace(account: number): void {
    log.forget(account)
    accept.forget(account)
    onCommit(account)
  }
  const execute = createExecutor(storage)
  const countSeals: Writer['countSeals'] = async (others) => {
    const all = [...keyring.takeUsed(), ...others]
    const sql = 'UPDATE data_key SET sealed = sealed + ? WHERE account = ? AND kind = ? AND number = ?'
    // The calls share a commit, but an account whose database server is away does not cost the others their counts.
    await Promise.all(
      [...Map.groupBy(all, ({ account }) => account).values()].map((own) =>
        execute(own.map(({ account, kind, number, seals }) => ({ sql, parameters: [seals, account, kind, number] }))),
      ),
    )
  }
  return {
    countSeals,
    async open(account) {
      // A transaction that was running when the account closed may have cached its chain again.
      if (!keyring.has(account.id)) log.forget(account.id)
      keyring.open(account)
      // Damage is listed by the next check, and the next start tries again.
      await upgradeCutoffs(storage, account.id, keyring.keysOf(account.id).sealer).catch(
        ignoreErrors('seal-broken', 'storage-corrupt'),
      )
    },
    async forget(account, seals) {
      try {
        await countSeals(seals)
      } finally {
        keyring.close(account)
        log.forget(account)
        accept.forget(account)
        next.delete(account)
        forked.delete(account)
      }
    },
    async append(account, changes, root, queries) {
      wroteAt = clock.monotonic()
      const { sealer } = keyring.keysOf(account)
      const sealed = changes.map((change): Change | PreparedChange => {
        if (!('encoded' in change)) return change
        const { encoded, ...rest } = change
        return {
          ...rest,
          chunks: encoded.map((part) => ('sealed' in part ? part : sealChunk(account, chunkOf(part, random), sealer))),
        }
      })
      return log.append(account, sealed, root && { ...root, sealer }, queries)
    },
    async accept(account, events, origin) {
      if (events.length > 0) await assertNotPaused(storage, account)
      const outcomes = await accept({ account, sealer: keyring.keysOf(account).sealer, origin }, events)
      await sayForks(account)
      return outcomes
    },
    // Signing again would lose the damaged parts permanently.
    redate: async (account, latest) => ((await openDamage(storage, account)).length > 0 ? 0 : await log.redate(account, latest)),
    async refill(account, chunks) {
      const taken = await refill(storage, account, keyring.keysOf(account).sealer, projections, chunks)
      if (taken > 0) changedInPlace(account)
      return taken
    },
    async arrived(account, blobs) {
      const { did } = keyring.get(account)
      for (const id of blobs) {
        await storage.transaction((tx) =>
          applyArrived({ tx, event: { account }, keys: keyring.keysOf(account) }, { documents, readBlob }, did, id),
        )
      }
      if (blobs.length > 0) onCommit(account)
    },
    write: (queries) =>
      storage.transaction(async (tx) => {
        for (const { sql, parameters } of queries) await tx.run(sql, parameters)
      }),
    execute,
    begin: (account) => markCurrent(storage, account, projections),
    async reserve(account, count) {
      const row = await storage.get<{ most: number | null }>('SELECT max(id) AS most FROM conversation WHERE account = ?', [
        account,
      ])
      const first = Math.max(next.get(account) ?? 1, (row?.most ?? 0) + 1)
      next.set(account, first + count)
      return first
    },
    projections: async () => projections.map((projection) => projection.name),
    check: () => storage.check(stopping.signal),
    async checkIndexes(tables) {
      if ((await storage.agreesWithIndexes?.(tables)) === false) throw new VivimError('storage-corrupt')
    },
    salvage: () => storage.salvage?.() ?? Promise.reject(new VivimError('storage-corrupt')),
    async inspect(account, options) {
      const scan = scanOf(account, options)
      await scanLog(storage, scan)
      await checkTables(storage, account, { store: scan.sealer, search: keyring.searchSealer(account) }, scan.rest)
      if ((await openDamage(storage, account)).length > 0) changedInPlace(account)
    },
    async planRebuild(account) {
      const isPlanned = await storage.transaction((tx) => planRebuild(tx, account))
      if (isPlanned) changedInPlace(account)
      return isPlanned
    },
    async restoreEvent(account, position, envelope) {
      await storage.transaction((tx) => restoreEvent(tx, account, position, envelope))
      changedInPlace(account)
    },
    async acceptDamage(account) {
      const sql = "UPDATE damage SET settled = ? WHERE account = ? AND settled = 0 AND kind NOT IN ('index', 'pages')"
      await execute([{ sql, parameters: [settlements.accepted, account] }])
      changedInPlace(account)
    },
    outdated: async (account) => (await outdated(storage, account, projections)).map((projection) => projection.name),
    async rebuild(account, name, again) {
      // First, because only the tables that are about to be cleared know what a damaged chunk held.
      await scanLog(storage, scanOf(account))
      await rebuild(storage, account, keyring.keysOf(account).sealer, named(name), stopping.signal, onRebuild, again)
      onCommit(account)
    },
    reindexSearch: (account) =>
      storage.transaction((tx) => reindexStep({ keysOf: keyring.keysOf, documents, readBlob }, tx, keyring.get(account))),
    mergeSearch: (account, purge, index) =>
      mergeOnce(
        index ? postStorage(storage) : storage,
        account,
        keyring.searchSealer(account),
        random,
        { purge },
        stopping.signal,
      ),
    changePostIndex: (account, change) => changePostIndex(storage, account, keyring.searchSealer(account), random, change),
    facts: () => storage.facts(),
    shrink: () => storage.shrink(stopping.signal),
    copyTo: (path) => storage.copyTo(path, stopping.signal),
    async close() {
      stopping.abort()
      await storage[Symbol.asyncDispose]()
    },
  }
}
