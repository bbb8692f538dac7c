/** Read-only database access from any thread, concurrent with the writer. */

import { VivimError } from '../../contract/errors.ts'
import type { Reader, Value } from '../../ports/storage.ts'
import type { Connection } from './connection.ts'
import { storeFiles } from './files.ts'
import { openReadOnly } from './open.ts'

/** Idle connections pooled for `iterate`. */
const keptIdle = 2

/**
 * Opens an existing database for reading. Each statement sees a snapshot from its start. The WAL grows while an iterator
 * stays open.
 * Errors: `unavailable` if the database does not exist, `store-foreign`, `storage-corrupt`.
 */
export async function openSqliteReader(options: { directory: string }): Promise<SqliteReader> {
  return new SqliteReader(options.directory)
}

export class SqliteReader implements Reader, AsyncDisposable {
  readonly #directory: string
  readonly #connection: Connection
  /** Iterators need their own connections, because an open one pins its connection to an old snapshot. */
  readonly #idle: Connection[] = []
  readonly #busy = new Set<Connection>()
  #closed = false

  constructor(directory: string) {
    this.#directory = directory
    this.#connection = this.#open()
  }

  async all<Row>(sql: string, parameters?: readonly Value[]): Promise<Row[]> {
    return this.#live().all<Row>(sql, parameters)
  }

  async get<Row>(sql: string, parameters?: readonly Value[]): Promise<Row | undefined> {
    return this.#live().get<Row>(sql, parameters)
  }

  async *iterate<Row>(sql: string, parameters?: readonly Value[]): AsyncGenerator<Row, void, undefined> {
    this.#live()
    const connection = this.#idle.pop() ?? this.#open()
    this.#busy.add(connection)
    try {
      for await (const row of connection.iterate<Row>(sql, parameters)) yield row
    } finally {
      this.#busy.delete(connection)
      if (this.#closed || this.#idle.length >= keptIdle) connection.close()
      else this.#idle.push(connection)
    }
  }

  /** Closes immediately. Open iterators fail with `unavailable`. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    for (const connection of [this.#connection, ...this.#idle, ...this.#busy]) connection.close()
  }

  #live(): Connection {
    if (this.#closed) throw new VivimError('unavailable')
    return this.#connection
  }

  #open(): Connection {
    return openReadOnly(storeFiles(this.#directory).store, this.#directory)
  }
}
