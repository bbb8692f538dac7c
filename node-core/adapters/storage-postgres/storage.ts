/**
 * The storage port on PostgreSQL. Each process has one write connection, and may write only the rows of accounts whose
 * lease it holds (see `schema.ts` and `leases.ts`).
 */
import pg from 'pg'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import { WorkerAway } from '../../ports/cluster.ts'
import type { Migration, Storage, StorageStats, Value } from '../../ports/storage.ts'
import { freeBytes } from '../storage-sqlite/free-disk.ts'
import { Queue } from '../storage-sqlite/queue.ts'
import type { Target } from './citus/workers.ts'
import { clientConfig, databaseAway, ignore, isConnectionError, isWorkerError, sqlStateOf, toWriteError } from './connection.ts'
import { copyToSqlite } from './copy.ts'
import { migrate, withSchemaLock } from './migrate.ts'
import { PostgresReader } from './reader.ts'
import type { SchemaOptions } from './schema.ts'
import { type Distribution, PostgresTransaction } from './transaction.ts'

export interface PostgresOptions extends SchemaOptions {
  readonly url: string
  readonly migrations: readonly Migration[]
  /** This process's id in the lease table. */
  readonly holder: string
  /** The server ends a transaction that stalls for this long, so a paused process cannot keep its leases locked. */
  readonly stallMs: number
  /** The local directory whose free space is reported. */
  readonly directory: string
  /**
   * Called when a connection fails during a commit, which may or may not have happened. Writes then fail until `resume`.
   * If only a worker failed, that concerns only `accounts`.
   */
  onUncertainCommit?(accounts?: readonly number[]): void
}

/** Errors: `unavailable`, `store-too-new`, `store-locked`. */
export async function openPostgresStorage(options: PostgresOptions): Promise<PostgresStorage> {
  await withSchemaLock(options.url, (tx) => migrate(tx, options.migrations, options))
  return new PostgresStorage(options)
}

export class PostgresStorage implements Storage {
  readonly #options: PostgresOptions
  readonly #reader: PostgresReader
  readonly #queue = new Queue()
  #client: pg.Client | undefined
  #uncertain = false
  readonly #uncertainAccounts = new Set<Target>()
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
      const { workers } = this.#reader
      const targets = new Set<Target>()
      const tx = new PostgresTransaction(client, workers.distributed ? this.#distribution(targets) : undefined)
      let result: T
      try {
        result = await workers.watch(client, targets, work(tx))
        if (tx.distributed) await workers.watch(client, targets, tx.flush())
      } catch (error) {
        tx.end()
        await workers.watch(client, targets, client.query('ROLLBACK')).catch(() => this.#drop(client))
        if (sqlStateOf(tx.failure?.cause) === '25006') this.#drop(client)
        throw error
      }
      tx.end()
      await this.#commit(client, tx, targets)
      return result
    })
  }

  /** Accepts writes again after an uncertain commit. Call it once nothing that was cached before is trusted. */
  resume(accounts?: readonly number[]): void {
    if (!accounts) this.#uncertain = false
    for (const account of accounts ?? this.#uncertainAccounts) this.#uncertainAccounts.delete(account)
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
    }).catch((error: unknown) => {
      // The accounts of a stopped worker are reported as left out, and the others can still be checked.
      if (!isWorkerError(error)) throw error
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

  /** Collects a transaction's accounts in `targets`. */
  #distribution(targets: Set<Target>): Distribution {
    const { holder, stallMs } = this.#options
    const { workers } = this.#reader
    return {
      settings: `SET LOCAL vivim.holder = ${pg.escapeLiteral(holder)}; SET LOCAL idle_in_transaction_session_timeout = ${stallMs}`,
      admit: (sql, parameters) => {
        const target = workers.targetOf(sql, parameters)
        if (target === undefined) return undefined
        if (workers.isStopped(target) || this.#uncertainAccounts.has(target)) return new WorkerAway()
        targets.add(target)
        return undefined
      },
    }
  }

  /** Stops the writes of the accounts whose worker failed during a commit. Their rows may still change, until Citus has recovered it. */
  async #distrust(targets: ReadonlySet<Target>, messages: readonly string[]): Promise<void> {
    if (!this.#options.onUncertainCommit) return
    const accounts = await this.#reader.workers.namedIn(
      messages.join(),
      [...targets].filter((target) => target !== 'all'),
    )
    for (const account of accounts) this.#uncertainAccounts.add(account)
    this.#options.onUncertainCommit(accounts)
  }

  async #commit(client: pg.Client, tx: PostgresTransaction, targets: ReadonlySet<Target>): Promise<void> {
    let command: string
    const warnings: string[] = []
    const warn = ({ message = '' }: { message: string | undefined }): void => void warnings.push(message)
    client.on('notice', warn)
    try {
      ;({ command } = await this.#reader.workers.watch(client, targets, client.query('COMMIT')))
    } catch (error) {
      this.#drop(client)
      if (tx.distributed && error instanceof pg.DatabaseError && (isWorkerError(error) || !isConnectionError(error))) {
        await this.#distrust(targets, [...warnings, error.message, error.where ?? ''])
        throw new WorkerAway(error)
      }
      if ((isConnectionError(error) || isWorkerError(error)) && this.#options.onUncertainCommit) {
        this.#uncertain = true
        this.#options.onUncertainCommit()
      }
      throw toWriteError(error)
    } finally {
      client.off('notice', warn)
    }
    // Citus only warns of a worker that misses the second phase. The commit is durable, but not yet visible there.
    if (tx.distributed && warnings.length > 0) await this.#distrust(targets, warnings)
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
      await this.#reader.workers.prepare(client)
    } catch (error) {
      this.#drop(client)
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
      await this.#reader.workers.prepare(client)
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
