/** A Citus coordinator with its workers, on loopback. */
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { findProgram } from '../../tests/kit/programs.ts'
import { type Postgres, postgresFolder, startPostgres } from './postgres.ts'
import { until } from './service.ts'

/** The programs of a PostgreSQL that has Citus: those in `CITUS_BIN`, or else the usual ones if they have it. */
export function citusFolder(): string | undefined {
  if (process.env['CITUS_BIN']) return process.env['CITUS_BIN']
  const config = findProgram('postgres') && join(postgresFolder(), 'pg_config')
  if (!config || !existsSync(config)) return undefined
  const shared = execFileSync(config, ['--sharedir'], { encoding: 'utf8' }).trim()
  return existsSync(join(shared, 'extension/citus.control')) ? postgresFolder() : undefined
}

export interface Citus extends AsyncDisposable {
  readonly coordinator: Postgres
  readonly workers: readonly Postgres[]
  addWorker(): Promise<Postgres>
  /** Starts to even out the shards in the background, and resolves when that has ended, however. */
  rebalance(): Promise<void>
  workerOf(account: number): Promise<Postgres>
}

export interface CitusOptions {
  readonly workers?: number
  /** Citus has 32 by default. Fewer are faster to create. */
  readonly shards?: number
  /** Gives the coordinator a replica. `rejoin` gives a worker one. */
  readonly withReplica?: boolean
  /** Further lines for every `postgresql.conf`. */
  readonly configuration?: string
}

export async function startCitus({
  workers: count = 2,
  shards = 6,
  withReplica = false,
  ...options
}: CitusOptions = {}): Promise<Citus> {
  const programs = citusFolder()
  if (!programs) throw new Error('Citus is not installed. Set CITUS_BIN to the bin folder of a PostgreSQL that has it.')
  const cleanup = new AsyncDisposableStack()
  const password = randomBytes(16).toString('hex')
  const configuration = `${readFileSync(join(import.meta.dirname, '../deploy/citus/citus.conf'), 'utf8')}
    citus.enable_statistics_collection = off
    citus.node_conninfo = 'sslmode=disable'
    citus.local_hostname = '127.0.0.1'
    citus.shard_count = ${shards}
    ${options.configuration ?? ''}\n`
  async function start(replicated: boolean): Promise<Postgres> {
    const server = cleanup.use(
      await startPostgres({ programs: programs as string, password, configuration, withReplica: replicated }),
    )
    await server.primary.query('CREATE EXTENSION citus')
    return server
  }

  try {
    const coordinator = await start(withReplica)
    const query = <Row extends object>(sql: string, values?: unknown[]) => coordinator.primary.query<Row>(sql, values)
    const workers: Postgres[] = []
    async function addWorker(): Promise<Postgres> {
      const worker = await start(false)
      await query("SELECT citus_add_node('127.0.0.1', $1)", [worker.primary.port])
      workers.push(worker)
      return worker
    }
    await query("SELECT citus_set_coordinator_host('127.0.0.1', $1)", [coordinator.primary.port])
    while (workers.length < count) await addWorker()
    return {
      coordinator,
      workers,
      addWorker,
      async rebalance() {
        await query("SELECT citus_rebalance_start(rebalance_strategy => 'by_shard_count')")
        const unfinished = 'SELECT FROM pg_dist_background_job WHERE finished_at IS NULL'
        await until('the rebalance has ended', async () => (await query(unfinished).catch(() => undefined))?.length === 0)
      },
      async workerOf(account) {
        const [placement] = await query<{ nodeport: number }>(
          "SELECT nodeport FROM pg_dist_shard_placement WHERE shardid = get_shard_id_for_distribution_column('account_fence', $1::bigint)",
          [account],
        )
        return workers.find(({ primary }) => primary.port === placement?.nodeport) as Postgres
      },
      [Symbol.asyncDispose]: () => cleanup.disposeAsync(),
    }
  } catch (error) {
    await cleanup.disposeAsync()
    throw error
  }
}
