/** Wires up auto-import from watched folders. */
import { freeBytes } from '../adapters/storage-sqlite/free-disk.ts'
import type { ImportJobs } from '../features/imports/jobs.ts'
import { changeWatcherFactory } from '../features/imports/watching/changes.ts'
import { watchingHandlers } from '../features/imports/watching/handlers.ts'
import { createWatching } from '../features/imports/watching/watching.ts'
import type { OpenedStore } from './store.ts'
import { recogniseFiles } from './workers/spawn.ts'

export function createFolderWatching(store: OpenedStore, jobs: ImportJobs) {
  const { config, reader, keysOf, keyring, accountOf, clock, workPolicy, after, write } = store
  const watching = createWatching({
    ...{ reader, keysOf, write, jobs, clock, workPolicy, after },
    recognise: recogniseFiles,
    free: () => freeBytes(config.dataDirectory),
    importing: () =>
      keyring.accounts.some((account) => {
        const { running, waiting } = jobs.counts(account)
        return running + waiting > 0
      }),
    listen: changeWatcherFactory(config.platform === 'darwin' || config.platform === 'win32'),
    onError: store.failed('watching a folder'),
  })
  const { dataDirectory, places } = config
  return { watching, handlers: watchingHandlers({ watching, reader, accountOf, dataDirectory, places }) }
}
