/** Brings the PostgreSQL schema up to date. */
import { VivimError } from '../../contract/errors.ts'
import type { Migration } from '../../ports/storage.ts'
import { newestVersion } from '../storage-sqlite/migrate.ts'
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
import type { PostgresTransaction } from './transaction.ts'

/** Runs all pending migrations in `tx`. Processes that start together take turns. Error: `store-too-new`. */
export async function migrate(tx: PostgresTransaction, migrations: readonly Migration[], options: SchemaOptions): Promise<void> {
  const newest = newestVersion(migrations)
  await tx.all("SELECT pg_advisory_xact_lock(hashtext('vivim.migrate'))")
  const sql = "SELECT 1 FROM pg_tables WHERE schemaname = current_schema() AND tablename = 'schema_version'"
  if (!(await tx.get(sql))) await tx.query({ text: baseSchema })
  const present = (await tx.get<{ version: number }>('SELECT version FROM schema_version'))?.version ?? 0
  if (present > newest)
    throw new VivimError('store-too-new', `The database has version ${present}, but this release supports up to ${newest}.`)
  if (present === newest) return
  // A running process would keep writing in the old format.
  if (await tx.get('SELECT 1 FROM cluster_process WHERE expires > now()'))
    throw new VivimError('store-locked', 'This release changes the database. Stop the other nodes first.')
  // Migrations write to every account, so the fences are dropped and created again.
  await tx.query({ text: 'DROP FUNCTION IF EXISTS fence, fence_account CASCADE' })
  for (const migration of migrations.filter(({ version }) => version > present)) {
    if ('sql' in migration) await tx.query({ text: translateMigration(migration.sql, options) })
    else await migration.run(tx)
  }
  if (options.extras) await tx.query({ text: options.extras })
  await tx.query({ text: fenceFunction })
  for (const { name, derived } of await tx.all<{ name: string; derived: number }>(selectUnfenced))
    await tx.query({ text: createFence(name, derived === 1) })
  const columns = (await tx.all<{ name: string }>(selectAccountColumns)).map(({ name }) => name)
  if (columns.includes('device')) await tx.query({ text: createAccountFence(columns) })
  await tx.run('UPDATE schema_version SET version = ?', [newest])
}
