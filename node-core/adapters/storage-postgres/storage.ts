/**
 * The storage port on PostgreSQL. Each process has one write connection, and may write only the rows of accounts whose
 * lease it holds (see `schema.ts` and `leases.ts`).
 */
import pg from 'pg'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Migration, Storage, StorageStats, Value } from '../../ports/storage.ts'
import { freeBytes } from '../storage-sqlite/free-disk.ts'
import { Queue } from '../storage-sqlite/queue.ts'
import { clientConfig, databaseAway, ignore, isConnectionError, sqlStateOf, toWriteError } from './connection.ts'
import { copyToSqlite } from './copy.ts'
import { migrate } from './migrate.ts'
import { PostgresReader } from './reader.ts'
import type { SchemaOptions } from './schema.ts'
import { PostgresTransaction } from './transaction.ts'

export interface PostgresOptions extends SchemaOptions {
  readonly url: string
  readonly migrations: readonly Migration[]
  /** This process's id in the lease table. */
  readonly holder: string
  /** The server ends a transaction that stalls for this long, so a paused process cannot keep its leases locked. */
  readonly stallMs: number
  /** The local directory whose free space is reported. */
  readonly directory: string
  /** Called when the connection fails during a commit, which may or may not have happened. Writes then fail until `resume`. */
  onUncertainCommit?(): void
}

/** Errors: `unavailable`, `store-too-new`, `store-locked`. */
export async function openPostgresStorage(options: PostgresOptions): Promise<PostgresStorage> {
  const storage = new PostgresStorage(options)
  try {
    await storage.transaction(async (tx) => {
      await tx.query({ text: 'SET LOCAL idle_in_transaction_session_timeout = 0' })
      await migrate(tx, options.migrations, options)
    })
    return storage
  } catch (error) {
    await storage[Symbol.asyncDispose]()
    throw error
  }
}

export class PostgresStorage implements Storage {
  readonly #options: PostgresOptions
  readonly #reader: PostgresReader
  readonly #queue = new Queue()
  #client: pg.Client | undefined
  #uncertain = false
  #failedAt = Number.NEGATIVE_INFINITY

  constructor(options: PostgresOptions) {
    this.#options = options
    this.#reader = new PostgresReader(options.url)
  }

  all<Row>(sql: string, parameters?: readonly Value[]): Promise<Row[]> {
    return this.#reader.all(sql, parameters)
  }
  get<Row>(sql: string, parameters?: readonly Value[]): Promise<Row | undefined> {
    return this.#reader.get(sql, parameters)
  }
  iterate<Row>(sql: string, parameters?: readonly Value[]): AsyncIterable<Row> {
    return this.#reader.iterate(sql, parameters)
  }

  transaction<T>(work: (tx: PostgresTransaction) => Promise<T>): Promise<T> {
    const connected = this.#client !== undefined
    const queued = performance.now()
    return this.#queue.run(async () => {
      // Transactions that waited behind a failed attempt to connect fail at once, instead of each waiting for its own.
      if (this.#uncertain || (!connected && queued < this.#failedAt)) throw databaseAway()
      const client = this.#client ?? (await this.#connect())
      const tx = new PostgresTransaction(client)
      let result: T
      try {
        result = await work(tx)
      } catch (error) {
        tx.end()
        await client.query('ROLLBACK').catch(() => this.#drop(client))
        if (sqlStateOf(tx.failure?.cause) === '25006') this.#drop(client)
        throw error
      }
      tx.end()
      await this.#commit(client, tx)
      return result
    })
  }

  /** Accepts writes again after an uncertain commit. Call it once nothing that was cached before is trusted. */
  resume(): void {
    this.#uncertain = false
  }

  async facts(): Promise<StorageStats> {
    const row = await this.get<{ bytes: number; version: number }>(
      'SELECT pg_database_size(current_database()) AS bytes, version FROM schema_version',
    )
    const free = await freeBytes(this.#options.directory)
    return { bytes: row?.bytes ?? 0, free, unclean: false, schemaVersion: row?.version ?? 0 }
  }

  /** Reads every table, which makes the server verify its pages. */
  async check(signal?: AbortSignal): Promise<string[]> {
    const problems: string[] = []
    await this.#eachTable(signal, async (client, table) => {
      await client.query(`SELECT count(t) FROM ${table} t`).catch((cause: unknown) => {
        if (!isVivimError(toWriteError(cause), 'storage-corrupt')) throw cause
        problems.push(`${table}: ${(cause as Error).message}`)
      })
    })
    return problems
  }

  shrink(signal?: AbortSignal): Promise<void> {
    return this.#eachTable(signal, (client, table) => client.query(`VACUUM ${table}`))
  }

  async copyTo(path: string, signal?: AbortSignal): Promise<void> {
    if (signal?.aborted) throw new VivimError('cancelled')
    await copyToSqlite(this.#reader, this.#options.migrations, path, signal)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#queue.close()
    const client = this.#client
    this.#client = undefined
    await Promise.all([client?.end(), this.#reader[Symbol.asyncDispose]()])
  }

  async #commit(client: pg.Client, tx: PostgresTransaction): Promise<void> {
    let command: string
    try {
      ;({ command } = await client.query('COMMIT'))
    } catch (error) {
      this.#drop(client)
      if (isConnectionError(error) && this.#options.onUncertainCommit) {
        this.#uncertain = true
        this.#options.onUncertainCommit()
      }
      throw toWriteError(error)
    }
    if (command === 'COMMIT') return
    // PostgreSQL answers the commit of an aborted transaction with a rollback.
    if (sqlStateOf(tx.failure?.cause) === '25006') this.#drop(client)
    throw tx.failure ?? new VivimError('internal', 'PostgreSQL rolled back the transaction.')
  }

  async #connect(): Promise<pg.Client> {
    const { url, holder, stallMs } = this.#options
    const settings = { 'vivim.holder': holder, 'idle_in_transaction_session_timeout': stallMs }
    const client = new pg.Client({ ...clientConfig(url, settings), pipeline: true })
    client.on('error', () => this.#drop(client))
    try {
      await client.connect()
    } catch (error) {
      this.#failedAt = performance.now()
      throw toWriteError(error)
    }
    this.#client = client
    return client
  }

  #drop(client: pg.Client): void {
    if (this.#client === client) this.#client = undefined
    client.connection.stream.destroy()
  }

  /** Uses a connection of its own, without a timeout. */
  async #eachTable(signal: AbortSignal | undefined, step: (client: pg.Client, table: string) => Promise<unknown>): Promise<void> {
    const client = new pg.Client({ ...clientConfig(this.#options.url, { enable_seqscan: 'on' }), query_timeout: 0 })
    client.on('error', ignore)
    try {
      await client.connect()
      const { rows } = await client.query<{ name: string }>(
        "SELECT oid::regclass::text AS name FROM pg_class WHERE relnamespace = current_schema()::regnamespace AND relkind = 'r'",
      )
      for (const { name } of rows) {
        if (signal?.aborted) throw new VivimError('cancelled')
        await step(client, name)
      }
    } catch (error) {
      throw toWriteError(error)
    } finally {
      await client.end()
    }
  }
}
