/** The store's writer in the calling thread. A writer thread compiles its sources at every start, which takes a second. */
import { systemRandom } from '../../../node-core/adapters/clock.ts'
import { openSqliteStorage } from '../../../node-core/adapters/storage-sqlite/storage.ts'
import type { NodeAdapters } from '../../../node-core/app/node.ts'
import { createWriter } from '../../../node-core/app/workers/writer-core.ts'
import type { Clock } from '../../../node-core/ports/clock.ts'
import type { Storage } from '../../../node-core/ports/storage.ts'

const unsupported = () => Promise.reject(new Error('Imports and long captures need the writer thread.'))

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
      shrink: store.shrink.bind(store),
      copyTo: store.copyTo.bind(store),
      transaction: (work) => store.transaction((tx) => work(tx).finally(atCommit)).finally(atCommit),
      [Symbol.asyncDispose]: () => (borrowed ? store.transaction(async () => {}) : store[Symbol.asyncDispose]()),
    }
    const writer = createWriter({
      storage,
      clock,
      random: systemRandom,
      readBlob: unsupported,
      onCommit: (account, contentOnly = false, records, midImport = false) =>
        notify({ news: 'commit', account, contentOnly, records, midImport }),
    })
    const thread = { ...writer, ready: async () => {}, resume: async () => {}, appendSerialized: unsupported }
    return { writer: thread, closed: Promise.resolve(0), terminate: writer.close }
  }
