/** Storage access for the main thread: reads directly and writes through the writer thread. */

import type { Writer } from '../../base/writer.ts'
import type { Query, Reader, Transaction, Transactor } from '../../ports/storage.ts'

/**
 * Buffers a transaction's writes and runs them as one batch. Reads inside the transaction see only committed data, and `run`
 * cannot report the number of changed rows.
 */
export function remoteTransactor(reader: Reader, writer: Pick<Writer, 'write'>): Transactor {
  return {
    all: (sql, parameters) => reader.all(sql, parameters),
    get: (sql, parameters) => reader.get(sql, parameters),
    iterate: (sql, parameters) => reader.iterate(sql, parameters),
    async transaction(work) {
      const queries: Query[] = []
      const tx: Transaction = {
        all: (sql, parameters) => reader.all(sql, parameters),
        get: (sql, parameters) => reader.get(sql, parameters),
        iterate: (sql, parameters) => reader.iterate(sql, parameters),
        async run(sql, parameters = []) {
          queries.push({ sql, parameters })
          return { changes: Number.NaN, lastId: Number.NaN }
        },
      }
      const result = await work(tx)
      if (queries.length > 0) await writer.write(queries)
      return result
    },
  }
}
