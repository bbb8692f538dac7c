/** Transactions on the write connection. */
import { VivimError } from '../../contract/errors.ts'
import type { Transaction, Value } from '../../ports/storage.ts'
import type { Connection } from './connection.ts'

/**
 * Runs `work` between `BEGIN IMMEDIATE` and `COMMIT`. On error, rolls back and rethrows. Callers must serialize
 * transactions.
 */
export async function runTransaction<T>(connection: Connection, work: (tx: Transaction) => Promise<T>): Promise<T> {
  connection.settle()
  connection.run('BEGIN IMMEDIATE')
  const tx = new OpenTransaction(connection)
  try {
    const result = await work(tx)
    tx.end()
    connection.settle()
    connection.run('COMMIT')
    return result
  } catch (error) {
    tx.end()
    connection.settle()
    if (connection.inTransaction) connection.run('ROLLBACK')
    throw error
  }
}

class OpenTransaction implements Transaction {
  readonly #connection: Connection
  #ended = false

  constructor(connection: Connection) {
    this.#connection = connection
  }

  async all<Row>(sql: string, parameters?: readonly Value[]): Promise<Row[]> {
    return this.#live().all<Row>(sql, parameters)
  }

  async get<Row>(sql: string, parameters?: readonly Value[]): Promise<Row | undefined> {
    return this.#live().get<Row>(sql, parameters)
  }

  iterate<Row>(sql: string, parameters?: readonly Value[]): AsyncGenerator<Row, void, undefined> {
    return this.#live().iterate<Row>(sql, parameters)
  }

  async run(sql: string, parameters?: readonly Value[]): Promise<{ changes: number; lastId: number }> {
    return this.#live().run(sql, parameters)
  }

  /** Makes later calls fail, so that a late statement cannot run in the next transaction. */
  end(): void {
    this.#ended = true
  }

  #live(): Connection {
    if (this.#ended) throw new VivimError('internal', 'A transaction was used after its end.')
    // SQLite rolls back on a full disk. Later statements would then autocommit.
    if (!this.#connection.stillInTransaction) throw new VivimError('internal', 'SQLite rolled back the transaction.')
    return this.#connection
  }
}
