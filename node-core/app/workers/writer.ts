/** The writer thread: opens the store and serves calls from the other threads. */
import { deserialize } from 'node:v8'
import { type MessagePort, parentPort, workerData } from 'node:worker_threads'
import { systemClock, systemRandom } from '../../adapters/clock.ts'
import type { Background } from '../../adapters/storage-sqlite/holder.ts'
import { openSqliteStorage } from '../../adapters/storage-sqlite/storage.ts'
import type { OpenAccount } from '../../base/accounts.ts'
import type { Writer } from '../../base/writer.ts'
import type { Did } from '../../contract/ids.ts'
import type { ChangedRecord } from '../../log/append.ts'
import type { Projection } from '../../log/projection.ts'
import type { Migration, Storage } from '../../ports/storage.ts'
import { collect } from '../../util/collect-garbage.ts'
import { expose } from '../../util/rpc.ts'
import type { SharedStore } from '../storage/database.ts'
import { openBlobs, readWholeBlob } from '../storage/files.ts'
import { withDiskReserve } from './full-disk.ts'
import { createWriter } from './writer-core.ts'

/** The thread's `workerData`. */
export interface WriterData {
  dataDirectory: string
  /** Set in a cluster. */
  shared: SharedStore | undefined
  background?: Background | undefined
  /** SQL only, because functions cannot be sent to a thread. */
  migrations: readonly Migration[]
}
/** Notifications sent to the main thread. */
export type WriterNotification =
  | {
      news: 'commit'
      account: number
      contentOnly: boolean
      records: readonly ChangedRecord[] | undefined
      midImport: boolean
      libraryOnly: boolean
    }
  | { news: 'fork'; account: number }
  | { news: 'uncertain'; accounts: readonly number[] | undefined }
  | { news: 'rebuild'; projection: string; position: number }
  | { news: 'integrity'; stage: 'quick' | 'full'; damages: string[] }

const { dataDirectory, shared, background, migrations } = workerData as WriterData
const port = parentPort as MessagePort
const notify = (news: WriterNotification): void => {
  port.postMessage(news)
}

let resume: (accounts?: readonly number[]) => void = () => {}

async function openStorage(): Promise<{ storage: Storage; projections: Projection[] }> {
  if (shared) {
    const { openClusterStorage } = await import('../cluster/storage.ts')
    const { aliasProjection } = await import('../cluster/aliases.ts')
    const storage = await openClusterStorage(dataDirectory, shared, migrations, (accounts) =>
      notify({ news: 'uncertain', accounts }),
    )
    resume = (accounts) => storage.resume(accounts)
    return { storage, projections: [aliasProjection] }
  }
  const storage = await openSqliteStorage({
    directory: dataDirectory,
    background,
    migrations,
    onIntegrity: ({ stage, damages: [...damages] }) => {
      notify({ news: 'integrity', stage, damages })
    },
  })
  return { storage, projections: [] }
}

const mayOpen = Promise.withResolvers<void>()
const opened = mayOpen.promise.then(async (): Promise<Writer> => {
  const { storage, projections } = await openStorage()
  const accounts = new Map<Did, OpenAccount>()
  const cluster = shared && { shared, primary: storage }
  const blobs = await openBlobs(dataDirectory, (did) => accounts.get(did) as OpenAccount, systemRandom, cluster)
  const core = createWriter({
    storage,
    projections,
    clock: systemClock,
    random: systemRandom,
    readBlob: (owner, id) => readWholeBlob(blobs, owner, id),
    onCommit: (account, contentOnly = false, records, midImport = false, libraryOnly = false) => {
      notify({ news: 'commit', account, contentOnly, records, midImport, libraryOnly })
    },
    onFork: (account) => {
      notify({ news: 'fork', account })
    },
    onRebuild: (projection, position) => {
      notify({ news: 'rebuild', projection, position })
    },
  })
  // PostgreSQL manages its own disk space, and vacuums automatically.
  const writer = shared ? { ...core, shrink: async () => {} } : await withDiskReserve(core, dataDirectory)
  return {
    ...writer,
    open: async (account) => {
      accounts.set(account.did, account)
      await writer.open(account)
    },
    forget: (account, seals) =>
      writer.forget(account, seals).finally(() => {
        for (const { id, did } of accounts.values()) if (id === account) accounts.delete(did)
      }),
    close: async () => {
      await writer.close()
      // Reply first, then exit explicitly, since open ports would keep the thread alive.
      setImmediate(() => process.exit(0))
    },
  }
})

/** An import's batches and merges leave megabytes of buffers but little heap, so V8 sees no reason to free them. */
const MAX_BUFFER_GROWTH = 4 * 2 ** 20
const SETTLED_MS = 8000
let leastBuffers = 0
let settling: NodeJS.Timeout | undefined
function freeBuffers(): void {
  const { arrayBuffers } = process.memoryUsage()
  leastBuffers = Math.min(leastBuffers, arrayBuffers)
  if (arrayBuffers - leastBuffers < MAX_BUFFER_GROWTH) return
  collect('young')
  leastBuffers = arrayBuffers
  clearTimeout(settling)
  settling = setTimeout(collect, SETTLED_MS).unref()
}

/** Calls wait for the store to open and fail with its error. */
const methods = {
  ready: async () => {
    mayOpen.resolve()
    await opened
  },
  mergeSearch: async (...merge: Parameters<Writer['mergeSearch']>) => (await opened).mergeSearch(...merge).finally(freeBuffers),
  resume: async (accounts?: readonly number[]) => resume(accounts),
  /** `append` for an importer, whose changes come from `v8.serialize`. */
  appendSerialized: async (account: number, changes: Uint8Array) =>
    (await opened).append(account, deserialize(changes)).finally(freeBuffers),
}
export type WriterThread = Writer & typeof methods
expose(
  port,
  new Proxy(methods, {
    get: (own, name) =>
      Reflect.get(own, name) ??
      (async (...args: unknown[]) => {
        const method: unknown = Reflect.get(await opened, name)
        return typeof method === 'function' ? method(...args) : undefined
      }),
  }),
)
