/**
 * Keeps a stopped worker from delaying the accounts of the others. All accounts share a process's few connections, and a statement
 * for a worker that does not answer would occupy one. So a slow or failed statement starts a probe of the workers. Statements for a
 * stopped one are then cut off, and later ones are refused until it answers again. On plain PostgreSQL this does nothing.
 */
import { LRUCache } from 'lru-cache'
import type pg from 'pg'
import { type DatabaseWorker, WorkerAway } from '../../../ports/cluster.ts'
import type { Value } from '../../../ports/storage.ts'
import { clientConfig, createPool, ignore, isWorkerError, toStorageError } from '../connection.ts'
import { toQuery } from '../statements.ts'
import { accountParameter, hashOfAccount } from './routing.ts'
import { sessionSettings } from './settings.ts'

/** An account's worker, or every worker. */
export type Target = number | 'all'
interface Shard {
  address: string
  first: number
  last: number
}

const SLOW_MS = 2000
const PROBE_EVERY_MS = 1000

export const selectDistributed = "SELECT logicalrelid::text AS name FROM pg_dist_partition WHERE partmethod = 'h'"
const selectShards = `SELECT nodename || ':' || nodeport AS address, shardminvalue::int AS first, shardmaxvalue::int AS last
  FROM pg_dist_shard JOIN pg_dist_placement USING (shardid) JOIN pg_dist_node USING (groupid)
  WHERE logicalrelid = 'account_fence'::regclass AND noderole = 'primary'`
const selectStopped = "SELECT nodename || ':' || nodeport AS address FROM run_command_on_workers('SELECT 1') WHERE NOT success"
const selectWorkers = `WITH shard AS MATERIALIZED (${selectShards})
  SELECT w.address, CASE WHEN success THEN result::bigint END AS bytes, (SELECT count(*) FROM shard s WHERE s.address = w.address) AS shards,
    (SELECT count(*) FROM account JOIN shard s ON hashint8(id) BETWEEN first AND last WHERE s.address = w.address) AS accounts
  FROM (SELECT nodename || ':' || nodeport AS address, * FROM run_command_on_workers('SELECT pg_database_size(current_database())')) w
  ORDER BY w.address`

export class Workers implements AsyncDisposable {
  readonly #probes: pg.Pool
  readonly #parameters = new LRUCache<string, ReturnType<typeof accountParameter>>({ max: 2000 })
  /** The distributed tables. Unknown until the first connection. */
  #tables: ReadonlySet<string> | undefined
  #stopped: readonly Shard[] = []
  #onStopped = (): void => {}
  #probing: Promise<void> | undefined
  #nextProbe: NodeJS.Timeout | undefined

  constructor(url: string) {
    this.#probes = this.createPool({ ...clientConfig(url), max: 2, idleTimeoutMillis: 10_000 })
  }

  /** Valid once a connection has been prepared. */
  get distributed(): boolean {
    return Boolean(this.#tables?.size)
  }

  /** Must be called for each new connection. */
  async prepare(client: pg.ClientBase): Promise<void> {
    if (!this.#tables) {
      const { rowCount } = await client.query("SELECT WHERE to_regclass('account_fence') IS NOT NULL")
      this.#tables = new Set(rowCount ? (await client.query(selectDistributed)).rows.map(({ name }) => name) : [])
    }
    if (this.distributed) await client.query(sessionSettings)
  }

  createPool(config: pg.PoolConfig): pg.Pool {
    return createPool({ ...config, onConnect: (client) => this.prepare(client) })
  }

  targetOf(sql: string, parameters: readonly Value[] = []): Target | undefined {
    if (!this.#tables?.size) return undefined
    const index = this.#parameters.get(sql) ?? accountParameter(sql, this.#tables)
    this.#parameters.set(sql, index)
    if (index === 'none') return undefined
    return index === 'all' ? index : Number(parameters[index])
  }

  /** Calls `listener` after each probe that finds a stopped worker. */
  onStopped(listener: () => void): void {
    this.#onStopped = listener
  }

  isStopped(target: Target): boolean {
    return this.#stopped.some((shard) => holds(shard, target))
  }

  /** Runs one statement on a connection of the pool. Throws `WorkerAway`, or the driver's errors. */
  async query<Row>(pool: pg.Pool, sql: string, parameters?: readonly Value[], given?: Target): Promise<Row[]> {
    if (!this.#tables) (await pool.connect()).release()
    const target = given ?? this.targetOf(sql, parameters)
    if (target === undefined) return (await pool.query(toQuery(sql, parameters))).rows
    const client = await pool.connect()
    let failed = false
    try {
      if (this.isStopped(target)) throw new WorkerAway()
      failed = true
      const { rows } = await this.watch(client, [target], client.query(toQuery(sql, parameters)))
      failed = false
      return rows
    } finally {
      client.release(failed)
    }
  }

  /** Awaits `work`, and closes its connection if one of its workers has stopped. `targets` may grow meanwhile. */
  async watch<T>(client: pg.ClientBase, targets: Iterable<Target>, work: Promise<T>): Promise<T> {
    if (!this.distributed) return await work
    let isRunning = true
    const timer = setInterval(async () => {
      await this.#probe()
      if (isRunning && [...targets].some((target) => this.isStopped(target))) this.#cutOff(client)
    }, SLOW_MS)
    try {
      return await work
    } catch (error) {
      if (isWorkerError(error) && this.#stopped.length === 0) void this.#probe()
      throw error
    } finally {
      isRunning = false
      clearInterval(timer)
    }
  }

  /** The accounts whose worker an error message names, or all of them if that cannot be told. */
  async namedIn(message: string, accounts: readonly number[]): Promise<readonly number[]> {
    const { rows = [] } = (await this.#probes.query<Shard>(selectShards).catch(ignore)) ?? {}
    const named = accounts.filter((account) => rows.some((shard) => holds(shard, account) && message.includes(shard.address)))
    return named.length > 0 ? named : accounts
  }

  /** Empty on plain PostgreSQL. */
  async list(): Promise<DatabaseWorker[]> {
    try {
      return this.distributed ? (await this.#probes.query(selectWorkers)).rows : []
    } catch (error) {
      throw toStorageError(error)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearTimeout(this.#nextProbe)
    await this.#probes.end()
  }

  /** The coordinator does not notice a closed connection while it waits for a worker, and would keep its locks. */
  #cutOff(client: pg.ClientBase): void {
    const { connection, processID } = client as pg.Client & { processID: number }
    connection.stream.destroy(new WorkerAway())
    this.#probes.query('SELECT pg_terminate_backend($1::int)', [processID]).catch(ignore)
  }

  #probe(): Promise<void> {
    this.#probing ??= this.#stoppedShards()
      .catch(() => [])
      .then((stopped) => {
        this.#stopped = stopped
        this.#probing = undefined
        clearTimeout(this.#nextProbe)
        if (stopped.length === 0) return
        this.#onStopped()
        this.#nextProbe = setTimeout(() => this.#probe(), PROBE_EVERY_MS).unref()
      })
    return this.#probing
  }

  async #stoppedShards(): Promise<Shard[]> {
    const stopped = (await this.#probes.query<{ address: string }>(selectStopped)).rows.map(({ address }) => address)
    return (await this.#probes.query<Shard>(selectShards)).rows.filter(({ address }) => stopped.includes(address))
  }
}

function holds({ first, last }: Shard, target: Target): boolean {
  return target === 'all' || (first <= hashOfAccount(target) && hashOfAccount(target) <= last)
}
