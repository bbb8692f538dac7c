/** Read-only access to PostgreSQL, from any thread. */
import type { Pool, QueryConfig } from 'pg'
import { VivimError } from '../../contract/errors.ts'
import { WorkerAway } from '../../ports/cluster.ts'
import type { Reader, Value } from '../../ports/storage.ts'
import { type Target, Workers } from './citus/workers.ts'
import { clientConfig, ignore, toStorageError } from './connection.ts'
import { toQuery } from './statements.ts'

const CONNECTIONS = 4
/** Iterators have their own pool, because their consumers read while they hold a connection. */
const ITERATOR_CONNECTIONS = 8
const ROWS_PER_FETCH = 500

let cursors = 0

/** Reads through a cursor, which keeps the snapshot of its start. `query` must run inside a transaction. */
export async function* readCursor<Row>(
  query: (config: QueryConfig) => Promise<{ rows: unknown[] }>,
  sql: string,
  parameters?: readonly Value[],
): AsyncGenerator<Row, void, undefined> {
  const cursor = `c${cursors++}`
  const { text, values = [] } = toQuery(sql, parameters)
  await query({ text: `DECLARE ${cursor} NO SCROLL CURSOR FOR ${text}`, values })
  for (let count = ROWS_PER_FETCH; count === ROWS_PER_FETCH;) {
    const { rows } = await query({ text: `FETCH ${ROWS_PER_FETCH} FROM ${cursor}` })
    count = rows.length
    yield* rows as Row[]
  }
}

export class PostgresReader implements Reader, AsyncDisposable {
  readonly workers: Workers
  readonly #pool: Pool
  readonly #iterators: Pool
  #closed = false

  /** Connects on first use. */
  constructor(url: string) {
    this.workers = new Workers(url)
    const config = clientConfig(url, { default_transaction_read_only: 'on' })
    this.#pool = this.workers.createPool({ ...config, max: CONNECTIONS })
    this.#iterators = this.workers.createPool({ ...config, max: ITERATOR_CONNECTIONS, idleTimeoutMillis: 10_000 })
  }

  async all<Row>(sql: string, parameters?: readonly Value[]): Promise<Row[]> {
    this.#assertOpen()
    try {
      return await this.workers.query<Row>(this.#pool, sql, parameters)
    } catch (error) {
      throw toStorageError(error)
    }
  }

  async get<Row>(sql: string, parameters?: readonly Value[]): Promise<Row | undefined> {
    return (await this.all<Row>(sql, parameters))[0]
  }

  async *iterate<Row>(sql: string, parameters?: readonly Value[]): AsyncGenerator<Row, void, undefined> {
    const snapshot = await this.snapshot()
    try {
      yield* snapshot.iterate<Row>(sql, parameters)
    } finally {
      await snapshot[Symbol.asyncDispose]()
    }
  }

  /** A connection on which all statements see the same committed state. */
  async snapshot(): Promise<Pick<Reader, 'iterate'> & AsyncDisposable> {
    this.#assertOpen()
    const client = await this.#iterators.connect().catch(rethrow)
    const targets = new Set<Target>()
    const query = (config: QueryConfig) => this.workers.watch(client, targets, client.query(config)).catch(rethrow)
    const release = () =>
      client.query('ROLLBACK').then(
        () => client.release(),
        () => client.release(true),
      )
    await query({ text: 'BEGIN ISOLATION LEVEL REPEATABLE READ' }).catch(async (error: unknown) => {
      await release()
      throw error
    })
    const iterate = <Row>(sql: string, parameters?: readonly Value[]): AsyncIterable<Row> => {
      const target = this.workers.targetOf(sql, parameters)
      if (target !== undefined) targets.add(target)
      if (target !== undefined && this.workers.isStopped(target)) throw new WorkerAway()
      return readCursor(query, sql, parameters)
    }
    return { iterate, [Symbol.asyncDispose]: release }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    // An abandoned iterator never returns its connection, so its pool is not awaited.
    this.#iterators.end().catch(ignore)
    await Promise.all([this.#pool.end(), this.workers[Symbol.asyncDispose]()])
  }

  #assertOpen(): void {
    if (this.#closed) throw new VivimError('unavailable')
  }
}

function rethrow(error: unknown): never {
  throw toStorageError(error)
}
