/** Wires up the content features: files, library, search, import, export and maintenance. */

import type { Did } from '../contract/ids.ts'
import { doctorHandlers } from '../features/admin/doctor.ts'
import { createMaintenance } from '../features/admin/maintenance.ts'
import { archiveOf } from '../features/export/archive.ts'
import { type Exporter, exportHandlers } from '../features/export/export.ts'
import type { OpenAccount } from '../features/identity/keyring.ts'
import { rotateKeys } from '../features/identity/rotate.ts'
import { importHandlers } from '../features/imports/handlers.ts'
import { countItems, isImportUndone } from '../features/imports/intake/reads.ts'
import { createImportJobs } from '../features/imports/jobs.ts'
import { changeStream } from '../features/library/changes.ts'
import { blobHandlers } from '../features/library/files/handlers.ts'
import { libraryHandlers } from '../features/library/handlers.ts'
import { createLibrary } from '../features/library/reading/read.ts'
import { createHitResolver } from '../features/library/reading/search-results.ts'
import { snippetHandlers } from '../features/library/snippets.ts'
import { noteHandlers } from '../features/notes/handlers.ts'
import { searchHandlers } from '../features/search/handlers.ts'
import { createSearchIndexes } from '../features/search/indexes.ts'
import { createLock } from '../util/lock.ts'
import type { CleanupStack } from './cleanup.ts'
import { openBlobs, openStaging, readWholeBlob } from './files.ts'
import type { OpenedStore } from './store.ts'
import { createFolderWatching } from './watching.ts'
import { startImporter } from './workers/spawn.ts'

/** Cache sizes in bytes: decrypted trees and chunks, serialized pages, and index blocks. */
const CACHE_BYTES = { opened: 6 * 1024 * 1024, pages: 58 * 1024 * 1024, index: 16 * 1024 * 1024 } as const

export type Content = Awaited<ReturnType<typeof createContent>>

export async function createContent(store: OpenedStore, closing: CleanupStack) {
  const { config, reader, writer, keyring, keysOf, accountOf, accountAt, append, random, clock, generation } = store
  const shared = store.cluster?.shared
  /** Closed accounts whose files are being deleted. */
  const deleting = new Map<Did, OpenAccount>()
  const blobs = await openBlobs(config.dataDirectory, (did) => deleting.get(did) ?? accountOf(did), random, shared)
  const library = createLibrary({
    ...{ reader, keysOf, cacheBytes: CACHE_BYTES.opened },
    readBlob: (owner, id) => readWholeBlob(blobs, owner, id),
  })
  const indexes = createSearchIndexes(reader, (account) => keyring.searchSealer(account), CACHE_BYTES.index)
  closing.push(() => indexes.close())

  const countSeals = async (): Promise<void> => {
    await writer.countSeals(keyring.takeUsed())
    for (const account of keyring.accounts) {
      const rotated = await rotateKeys({ reader, keychain: store.keychain, random, writer }, account)
      if (!rotated || !keyring.has(account.id)) continue
      await writer.open(rotated)
      keyring.open(rotated)
      indexes.forget(account.id)
    }
  }
  await countSeals()

  const staging = (account: { did: Parameters<typeof accountOf>[0] }) =>
    openStaging(config.dataDirectory, accountOf(account.did), random)
  const jobs = createImportJobs({
    ...{ reader, keysOf, clock, random, append, write: store.write },
    start(run) {
      const running = startImporter(
        { dataDirectory: config.dataDirectory, shared },
        accountAt(run.account.id),
        writer,
        run,
        (seals) => {
          writer.countSeals(seals).catch(() => {})
        },
      )
      return { ...running, done: store.operations.track('import', () => running.done) }
    },
    staged: {
      put: (account, bytes, onBytes) => staging(account).put(bytes, onBytes),
      remove: (account, name) => staging(account).remove(name),
    },
    counts: (account, importId) => countItems(reader, account, importId),
    isUndone: (account, importId) => isImportUndone(reader, account, importId),
    onError: store.failed('importing'),
    onEnd: (account) => {
      maintenance.touched(account, false)
      maintenance.imported(accountAt(account))
    },
  })
  const maintenance = createMaintenance({
    ...{ reader, writer, keysOf, blobs, clock, countSeals },
    scheduler: store.scheduler,
    onError: store.failed('maintenance'),
    workPolicy: store.workPolicy,
    importing: () => keyring.accounts.some((account) => jobs.counts(account).running > 0),
  })
  const { watching, handlers: ofWatching } = createFolderWatching(store, jobs)
  closing.push(() => maintenance.close())
  closing.push(() => watching.close())
  closing.push(() => jobs.close())
  closing.push(() => watching.stop())
  store.onCommit((account, contentOnly) => maintenance.touched(account, contentOnly))

  /** Clears the caches after a projection changes. */
  const forget = (): void => {
    store.stale()
    library.release()
    indexes.release()
  }
  const remaking = createLock()
  /** Rebuilds an account's outdated projections. Calls run one at a time. */
  const remake = (account: number): Promise<void> =>
    remaking(async () => {
      for (const projection of await writer.outdated(account)) {
        await writer.rebuild(account, projection, false)
        forget()
      }
    })
  const parts = { library, accountOf }
  const exporters: Exporter[] = []
  const handlers = {
    ...libraryHandlers({ ...parts, append, generation, pageBytes: CACHE_BYTES.pages }),
    ...snippetHandlers({ ...parts, append, clock, random }),
    ...noteHandlers({ ...parts, append, random, generation }),
    ...searchHandlers({
      accountOf,
      indexOf: (account) => indexes.of(account),
      texts: createHitResolver(library, accountAt, generation),
    }),
    ...importHandlers({ jobs, reader, keysOf, accountOf, clock, pack: archiveOf }),
    ...ofWatching,
    ...blobHandlers({ blobs, reader, keysOf, accountOf }),
    ...exportHandlers({ ...parts, blobs, clock, exporters }),
    ...doctorHandlers({
      reader,
      writer,
      keysOf,
      blobs,
      clock,
      accounts: () => keyring.accounts,
      isCluster: shared !== undefined,
      forget,
      remake,
    }),
    'events.stream': changeStream({ tailOf: store.tailOf, accountOf, reader }),
  }
  /** Closed accounts that may still have entries in the caches. */
  const closed = new Set<number>()
  return {
    ...{ blobs, library, jobs, maintenance, watching, remake, exporters, handlers },
    /** Prepares the caches and projections of an account that opens while the node runs. */
    async refreshAccount({ id }: OpenAccount): Promise<void> {
      if (closed.has(id)) {
        closed.clear()
        forget()
      }
      await remake(id)
    },
    async startAccount(account: OpenAccount): Promise<void> {
      await jobs.resumeInterrupted(account)
      maintenance.watch(account)
      if (!shared) await watching.start(account)
    },
    async stopAccount(account: OpenAccount): Promise<void> {
      closed.add(account.id)
      indexes.forget(account.id)
      await Promise.all([maintenance.unwatch(account.id), watching.forget(account), jobs.interrupt(account)])
    },
    /** Deletes the blobs and staged uploads of a closed account. */
    async deleteFiles(account: OpenAccount): Promise<void> {
      deleting.set(account.did, account)
      try {
        await blobs.sweep(account.did, new Set(), Number.POSITIVE_INFINITY)
      } finally {
        deleting.delete(account.did)
      }
      const sql = "SELECT staged FROM import WHERE account = ? AND staged <> ''"
      for (const { staged } of await reader.all<{ staged: string }>(sql, [account.id]))
        await openStaging(config.dataDirectory, account, random).remove(staged)
    },
  }
}
