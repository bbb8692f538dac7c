/** The store's writer in the calling thread. A writer thread compiles its sources at every start, which takes a second. */
import { deserialize } from 'node:v8'
import { systemRandom } from '../../../node-core/adapters/clock.ts'
import { openSqliteStorage } from '../../../node-core/adapters/storage-sqlite/storage.ts'
import type { NodeAdapters } from '../../../node-core/app/node.ts'
import { openBlobs, readWholeBlob } from '../../../node-core/app/storage/files.ts'
import { createWriter } from '../../../node-core/app/workers/writer-core.ts'
import type { OpenAccount } from '../../../node-core/base/accounts.ts'
import type { Clock } from '../../../node-core/ports/clock.ts'
import type { Storage } from '../../../node-core/ports/storage.ts'

const unsupported = () => Promise.reject(new Error('A borrowed store has no files.'))

/** `atCommit` is called just before each commit, and just after it. A `borrowed` store stays open when the writer closes. */
export const inlineWriter =
  (clock: Clock, atCommit = (): void => {}, borrowed?: Storage): NonNullable<NodeAdapters['startWriter']> =>
  async ({ dataDirectory, migrations }, notify) => {
    const store = borrowed ?? (await openSqliteStorage({ directory: dataDirectory, migrations }))
    const storage: Storage = {
      all: store.all.bind(store),
      get: store.get.bind(store),
      iterate: store.iterate.bind(store),
      facts: store.facts.bind(store),
      check: store.check.bind(store),
      ...(store.salvage && { salvage: store.salvage.bind(store) }),
      ...(store.agreesWithIndexes && { agreesWithIndexes: store.agreesWithIndexes.bind(store) }),
      shrink: store.shrink.bind(store),
      copyTo: store.copyTo.bind(store),
      transaction: (work) => store.transaction((tx) => work(tx).finally(atCommit)).finally(atCommit),
      [Symbol.asyncDispose]: () => (borrowed ? store.transaction(async () => {}) : store[Symbol.asyncDispose]()),
    }
    const accounts = new Map<string, OpenAccount>()
    const openFiles = () => openBlobs(dataDirectory, (did) => accounts.get(did) as OpenAccount, systemRandom)
    const files = borrowed ? undefined : await openFiles()
    const writer = createWriter({
      storage,
      clock,
      random: systemRandom,
      readBlob: (owner, id) => (files ? readWholeBlob(files, owner, id) : unsupported()),
      onCommit: (account, contentOnly = false, records, midImport = false, libraryOnly = false) =>
        notify({ news: 'commit', account, contentOnly, records, midImport, libraryOnly }),
    })
    function open(account: OpenAccount): Promise<void> {
      accounts.set(account.did, account)
      return writer.open(account)
    }
    const appendSerialized = (account: number, changes: Uint8Array) => writer.append(account, deserialize(changes))
    const thread = { ...writer, open, ready: async () => {}, resume: async () => {}, appendSerialized }
    return { writer: thread, closed: Promise.resolve(0), terminate: writer.close }
  }
