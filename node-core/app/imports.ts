/** Wires up imports, watched folders, and the store's maintenance, which gives way to imports. */

import { freeBytes } from '../adapters/storage-sqlite/free-disk.ts'
import type { OpenAccount } from '../base/accounts.ts'
import type { Problems } from '../base/problems/index.ts'
import type { FindOutdatedShares } from '../contract/api/library/imports.ts'
import { archiveOf } from '../library/export/archive.ts'
import { forgetDeleted } from '../library/imports/forget-deleted.ts'
import { importHandlers } from '../library/imports/handlers.ts'
import { countItems, isImportUndone } from '../library/imports/intake/reads.ts'
import { createImportJobs } from '../library/imports/jobs.ts'
import { changeWatcherFactory } from '../library/imports/watching/changes.ts'
import { watchingHandlers } from '../library/imports/watching/handlers.ts'
import { folderName } from '../library/imports/watching/suggestions.ts'
import { createWatching } from '../library/imports/watching/watching.ts'
import { createMaintenance } from '../operations/admin/maintenance.ts'
import type { Blobs } from '../ports/blobs.ts'
import type { LibraryFeature } from './library.ts'
import { openStaging } from './storage/files.ts'
import type { StoreWith } from './storage/store.ts'
import { createImporters } from './workers/importers.ts'

export type Imports = ReturnType<typeof createImports>

export function createImports(
  store: StoreWith<
    | 'accountAt'
    | 'accountOf'
    | 'after'
    | 'append'
    | 'clock'
    | 'cluster'
    | 'config'
    | 'failed'
    | 'keyring'
    | 'keysOf'
    | 'onCommit'
    | 'operations'
    | 'random'
    | 'reader'
    | 'scheduler'
    | 'workPolicy'
    | 'write'
    | 'writer'
  >,
  {
    blobs,
    library,
    problems,
  }: { blobs: Blobs; problems: Problems; library: Pick<LibraryFeature, 'countSeals' | 'projects' | 'sweep'> },
) {
  const { config, reader, writer, write, keyring, keysOf, accountOf, accountAt, append, random, clock, workPolicy, scheduler } =
    store
  const { dataDirectory, places } = config
  const shared = store.cluster?.shared
  const staging = ({ did }: Pick<OpenAccount, 'did'>) => openStaging(dataDirectory, accountOf(did), random)
  const importers = createImporters({ dataDirectory, shared, version: config.version }, writer)
  const jobs = createImportJobs({
    reader,
    keysOf,
    clock,
    random,
    append,
    write,
    start(run) {
      const running = importers.start(accountAt(run.account.id), run)
      return { ...running, done: store.operations.track('import', () => running.done) }
    },
    staged: {
      put: (account, bytes, onBytes) => staging(account).put(bytes, onBytes),
      remove: (account, name) => staging(account).remove(name),
    },
    counts: (account, importId) => countItems(reader, account, importId),
    isUndone: (account, importId) => isImportUndone(reader, account, importId),
    privateImports: library.projects.privateImports,
    onError: store.failed('importing'),
    onEnd: (account) => {
      maintenance.touched(account, false)
      maintenance.imported(accountAt(account))
    },
  })
  const { privateImports } = library.projects
  library.sweep.add((account) => forgetDeleted({ reader, keysOf, write, privateImports }, accountOf(account)))
  const jobCounts = () => keyring.accounts.map((account) => jobs.counts(account))
  const maintenance = createMaintenance({
    reader,
    writer,
    keysOf,
    blobs,
    clock,
    workPolicy,
    scheduler: store.scheduler,
    countSeals: library.countSeals,
    onError: store.failed('maintenance'),
    importing: () => jobCounts().some(({ running }) => running > 0),
  })
  const watching = createWatching({
    version: config.version,
    reader,
    keysOf,
    write,
    jobs,
    clock,
    workPolicy,
    scheduler,
    problems,
    after: store.after,
    recognise: importers.recognise,
    free: () => freeBytes(dataDirectory),
    importing: () => jobCounts().some(({ running, waiting }) => running + waiting > 0),
    listen: changeWatcherFactory(config.platform === 'darwin' || config.platform === 'win32'),
    onError: store.failed('watching a folder'),
  })
  store.onCommit((account, _, records) => maintenance.touched(account, records !== undefined))

  const shareFinders: FindOutdatedShares[] = []

  return {
    jobs,
    onReport: (find: FindOutdatedShares) => void shareFinders.push(find),
    idle: jobs.idle,
    finishPurge: maintenance.finishPurge,
    catchUp: (account: OpenAccount['did']) => watching.catchUp(accountOf(account)),
    stoppedFolders: (account: OpenAccount['did']) =>
      watching.stopped(accountOf(account)).map(({ path, code }) => ({ name: folderName(places, path), code })),
    handlers: {
      ...importHandlers({ jobs, reader, keysOf, accountOf, clock, pack: archiveOf, shareFinders }),
      ...watchingHandlers({ watching, reader, accountOf, dataDirectory, places }),
    },
    // Tasks stop in reverse order: watching starts no further import, and then waits for the jobs to end.
    tasks: [
      { stop: () => maintenance.close() },
      { stop: importers.release },
      { stop: () => watching.close() },
      { stop: () => jobs.close() },
      { start: () => watching.begin(), startOffline: () => watching.begin(), stop: () => watching.stop() },
    ],
    async openAccount(account: OpenAccount): Promise<void> {
      await jobs.resumeInterrupted(account)
      maintenance.watch(account)
      if (!shared) await watching.start(account)
    },
    async closeAccount(account: OpenAccount): Promise<void> {
      await Promise.all([maintenance.unwatch(account.id), watching.forget(account), jobs.interrupt(account)])
      await importers.release()
    },
  }
}
