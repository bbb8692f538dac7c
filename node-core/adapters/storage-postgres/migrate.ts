/** Brings the PostgreSQL schema up to date. A new store is distributed if its database has Citus. */
import pg from 'pg'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import { WorkerAway } from '../../ports/cluster.ts'
import type { Migration, Reader } from '../../ports/storage.ts'
import { newestVersion } from '../storage-sqlite/migrate.ts'
import { citusSchema, commitAtomically, distributeTables, trackDevices } from './citus/schema.ts'
import { assertConfigured, sessionSettings } from './citus/settings.ts'
import { selectDistributed } from './citus/workers.ts'
import { clientConfig, ignore, toWriteError } from './connection.ts'
import {
  baseSchema,
  createAccountFence,
  createFence,
  fenceFunction,
  type SchemaOptions,
  selectAccountColumns,
  selectUnfenced,
  translateMigration,
} from './schema.ts'
import { PostgresTransaction } from './transaction.ts'

/** Runs `work` in a transaction without a time limit, on a connection of its own. Processes that start together take turns. */
export async function withSchemaLock<T>(url: string, work: (tx: PostgresTransaction) => Promise<T>): Promise<T> {
  const config = clientConfig(url, { idle_in_transaction_session_timeout: 0 })
  const client = new pg.Client({ ...config, query_timeout: 0, pipeline: true })
  client.on('error', ignore)
  await client.connect().catch((error: unknown) => Promise.reject(toWriteError(error)))
  try {
    const tx = new PostgresTransaction(client)
    await tx.all("SELECT pg_advisory_xact_lock(hashtext('vivim.migrate'))")
    const result = await work(tx)
    await tx.script('COMMIT')
    if (tx.failure) throw tx.failure
    return result
  } catch (error) {
    // Only the operator sees this, who needs the server's reason, such as a missing privilege or too few locks.
    if (!(isVivimError(error, 'internal') || error instanceof WorkerAway) || !(error.cause instanceof pg.DatabaseError))
      throw error
    const { message, hint = '' } = error.cause
    throw new VivimError(error.code, `PostgreSQL says: ${message}. ${hint}`.trim(), { cause: error.cause })
  } finally {
    await client.end()
  }
}

export const hasTable = async (reader: Reader, name: string): Promise<boolean> =>
  (await reader.get('SELECT 1 FROM pg_tables WHERE schemaname = current_schema() AND tablename = ?', [name])) !== undefined

/** The version of the store, or 0 if there is none. Error: `bad-request` if it was moved. */
export async function storedVersion(reader: Reader): Promise<number> {
  if (await hasTable(reader, 'cluster_moved'))
    throw new VivimError(
      'bad-request',
      'This cluster has moved to another database. Give that one’s URL. If no node has ever used it, you can go back with: DROP TABLE cluster_moved;',
    )
  if (!(await hasTable(reader, 'schema_version'))) return 0
  return (await reader.get<{ version: number }>('SELECT version FROM schema_version'))?.version ?? 0
}

export const hasRunningProcess = async (reader: Reader): Promise<boolean> =>
  (await reader.get('SELECT 1 FROM cluster_process WHERE expires > clock_timestamp()')) !== undefined

const dropFences = 'DROP FUNCTION IF EXISTS fence, fence_worker, fence_account CASCADE'

/** Runs all pending migrations in `tx`, and then `fill`, which may write to any account. Errors: `store-too-new`, `store-locked`. */
export async function migrate(
  tx: PostgresTransaction,
  migrations: readonly Migration[],
  options: SchemaOptions,
  fill?: () => Promise<void>,
): Promise<void> {
  const newest = newestVersion(migrations)
  const present = await storedVersion(tx)
  if (present > newest)
    throw new VivimError('store-too-new', `The database has version ${present}, but this release supports up to ${newest}.`)
  const isNew = present === 0
  const distributed = isNew
    ? (await tx.get("SELECT 1 FROM pg_extension WHERE extname = 'citus'")) !== undefined
    : await hasTable(tx, 'account_fence')
  if (distributed) {
    await tx.script(`${sessionSettings}; SET citus.multi_shard_modify_mode = sequential`)
    await assertConfigured(tx, present < newest)
  }
  if (present === newest) return
  if (isNew) await tx.script(distributed ? baseSchema + citusSchema : baseSchema)
  // A running process would keep writing in the old format.
  if (await hasRunningProcess(tx))
    throw new VivimError('store-locked', 'This release changes the database. Stop the other nodes first.')
  // Migrations write to every account, so the fences are dropped and created again.
  await tx.script(dropFences)
  const { extras = '', coordinatorTables = [] } = options
  for (const migration of migrations.filter(({ version }) => version > present)) {
    if ('run' in migration) await migration.run(tx)
    else
      for (const statement of translateMigration(migration.sql, options, distributed)) {
        await tx.script(statement)
        // The next statement may fill a new table, which the workers then do themselves.
        if (distributed && !isNew) await distributeTables(tx, coordinatorTables)
      }
  }
  await tx.script(extras)
  if (distributed) await distributeTables(tx, coordinatorTables)
  await fill?.()
  await createFences(tx, distributed)
  if (distributed) for (const table of coordinatorTables) await tx.script(commitAtomically(table))
  await tx.run('UPDATE schema_version SET version = ?', [newest])
}

/** Migrates a stopped cluster, and runs `work`, which may write to any account. Errors: `bad-request`, and those of `migrate`. */
export const changeStoppedCluster = <T>(
  url: string,
  migrations: readonly Migration[],
  options: SchemaOptions,
  work: (tx: PostgresTransaction) => Promise<T>,
): Promise<T> =>
  withSchemaLock(url, async (tx) => {
    if ((await storedVersion(tx)) === 0) throw new VivimError('bad-request', 'The database holds no cluster.')
    await tx.script('LOCK TABLE cluster_process')
    if (await hasRunningProcess(tx))
      throw new VivimError('bad-request', 'Stop every node first. One that was killed counts until its lease has expired.')
    await migrate(tx, migrations, options)
    await tx.script(dropFences)
    const result = await work(tx)
    await createFences(tx, await hasTable(tx, 'account_fence'))
    return result
  })

async function createFences(tx: PostgresTransaction, distributed: boolean): Promise<void> {
  const names = async (sql: string): Promise<string[]> => (await tx.all<{ name: string }>(sql)).map(({ name }) => name)
  const onWorkers = distributed ? await names(selectDistributed) : []
  await tx.script(fenceFunction('fence', 'account_lease'))
  if (distributed) await tx.script(fenceFunction('fence_worker', 'account_fence'))
  for (const { name, derived } of await tx.all<{ name: string; derived: number }>(selectUnfenced))
    await tx.script(createFence(name, derived === 1, onWorkers.includes(name) ? 'fence_worker' : 'fence'))
  const columns = await names(selectAccountColumns)
  if (!columns.includes('device')) return
  await tx.script(createAccountFence(columns, distributed ? 'keychain_device' : 'device'))
  await tx.script(distributed ? trackDevices : 'CREATE INDEX IF NOT EXISTS device_by_did ON device (did)')
}
