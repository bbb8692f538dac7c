/** The writer thread: opens the store and serves calls from the other threads. */
import { type MessagePort, parentPort, workerData } from 'node:worker_threads'
import { systemClock, systemRandom } from '../../adapters/clock.ts'
import { openSqliteStorage } from '../../adapters/storage-sqlite/storage.ts'
import type { Did } from '../../contract/ids.ts'
import type { OpenAccount } from '../../features/identity/keyring.ts'
import type { Writer } from '../../features/writer.ts'
import { openBlobs, readWholeBlob } from '../files.ts'
import { migrations } from '../migrations.ts'
import { withDiskReserve } from './full-disk.ts'
import { expose } from './rpc.ts'
import { createWriter } from './writer-core.ts'

/** The thread's `workerData`. */
export interface WriterData {
  dataDirectory: string
}
/** Notifications sent to the main thread. */
export type WriterNotification =
  | { news: 'commit'; account: number }
  | { news: 'fork'; account: number }
  | { news: 'rebuild'; projection: string; position: number }
  | { news: 'integrity'; stage: 'quick' | 'full'; damages: string[] }

const { dataDirectory } = workerData as WriterData
const port = parentPort as MessagePort
const notify = (news: WriterNotification): void => {
  port.postMessage(news)
}

const opened = (async (): Promise<Writer> => {
  const storage = await openSqliteStorage({
    directory: dataDirectory,
    migrations,
    onIntegrity: ({ stage, damages: [...damages] }) => {
      notify({ news: 'integrity', stage, damages })
    },
  })
  const accounts = new Map<Did, OpenAccount>()
  const blobs = await openBlobs(dataDirectory, (did) => accounts.get(did) as OpenAccount, systemRandom)
  const core = createWriter({
    storage,
    clock: systemClock,
    random: systemRandom,
    readBlob: (owner, id) => readWholeBlob(blobs, owner, id),
    onCommit: (account) => {
      notify({ news: 'commit', account })
    },
    onFork: (account) => {
      notify({ news: 'fork', account })
    },
    onRebuild: (projection, position) => {
      notify({ news: 'rebuild', projection, position })
    },
  })
  const writer = await withDiskReserve(core, dataDirectory)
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
})()

/** Calls wait for the store to open and fail with its error. */
const methods = {
  ready: async () => {
    await opened
  },
  connect: async (other: MessagePort) => {
    expose(other, await opened)
  },
}
export type WriterThread = Writer & { ready(): Promise<void>; connect(port: MessagePort): Promise<void> }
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
