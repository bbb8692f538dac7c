/** Moves a stopped cluster to another database, which may have Citus where the first has not, or the reverse. */
import { VivimError } from '../../contract/errors.ts'
import type { Migration, Value } from '../../ports/storage.ts'
import { newestVersion } from '../storage-sqlite/migrate.ts'
import { sessionSettings } from './citus/settings.ts'
import { hasRunningProcess, hasTable, migrate, storedVersion, withSchemaLock } from './migrate.ts'
import type { SchemaOptions } from './schema.ts'
import type { PostgresTransaction } from './transaction.ts'

export interface Move {
  readonly from: string
  readonly to: string
  readonly signal: AbortSignal
  onProgress(table: string, rows: number): void
}
export interface Moved {
  readonly accounts: number
  readonly rows: number
  readonly distributed: boolean
}

const BATCH_BYTES = 4 * 2 ** 20
/** These describe one database, and not the store in it. */
const notMoved = ['schema_version', 'cluster_process', 'account_fence', 'keychain_device', 'two_phase_commit']

/** In order of creation, because of foreign keys. */
const selectTables = `SELECT relname AS name FROM pg_class
  WHERE relnamespace = current_schema()::regnamespace AND relkind IN ('r', 'p') AND NOT relispartition ORDER BY oid`
const selectColumns = `SELECT quote_ident(attname) AS name, atttypid::regtype::text AS type FROM pg_attribute
  WHERE attrelid = ?::regclass AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attnum`

/**
 * The copy is one transaction, so a move that fails leaves the new database empty. The old one keeps its rows, but is marked,
 * because nodes on both would fork every account. Errors: `bad-request`, `unavailable`, `cancelled`.
 */
export async function moveStore(move: Move, migrations: readonly Migration[], options: SchemaOptions): Promise<Moved> {
  // Also asked before the old database is locked, because the two may be the same.
  await withSchemaLock(move.to, assertEmpty)
  await withSchemaLock(move.from, async (source) => {
    if ((await storedVersion(source)) === 0) throw new VivimError('bad-request', 'The database to move holds no cluster.')
  })
  return await withSchemaLock(move.from, async (source) => {
    if ((await storedVersion(source)) !== newestVersion(migrations))
      throw new VivimError('bad-request', 'Another release wrote this database. Start and stop a node of this one on it first.')
    await source.script('LOCK TABLE cluster_process; SET enable_seqscan = on')
    if (await hasRunningProcess(source))
      throw new VivimError('bad-request', 'Stop every node first. One that was killed counts until its lease has expired.')
    // A process that was only paused loses its leases here, and cannot join again.
    await source.script('DELETE FROM cluster_process; CREATE TABLE cluster_moved ()')
    if (await hasTable(source, 'account_fence')) await source.script(`${sessionSettings}; UPDATE account_fence SET holder = NULL`)
    return await withSchemaLock(move.to, async (target) => {
      await assertEmpty(target)
      const tables = async (): Promise<string[]> => (await target.all<{ name: string }>(selectTables)).map(({ name }) => name)
      const skipped = [...notMoved, ...(await tables())]
      let rows = 0
      await migrate(target, migrations, options, async () => {
        // The pattern is that of the shard of a table on the coordinator.
        for (const table of await tables())
          if (!skipped.includes(table.replace(/_\d+$/, ''))) rows += await copyTable(source, target, table, move)
      })
      const accounts = await countRows(target, 'account')
      const distributed = await hasTable(target, 'account_fence')
      // The mark commits before the copy, so that no crash leaves two databases on which nodes can start.
      await source.script('COMMIT; BEGIN')
      return { accounts, rows, distributed }
    })
  })
}

async function assertEmpty(target: PostgresTransaction): Promise<void> {
  if (await hasTable(target, 'schema_version'))
    throw new VivimError('bad-request', 'The database to move to already holds a cluster. Give an empty one.')
}

const countRows = async (tx: PostgresTransaction, table: string): Promise<number> =>
  (await tx.get<{ count: number }>(`SELECT count(*) FROM ${table}`))?.count ?? 0

async function copyTable(source: PostgresTransaction, target: PostgresTransaction, table: string, move: Move): Promise<number> {
  const columns = await target.all<{ name: string; type: string }>(selectColumns, [table])
  const names = columns.map(({ name }) => name).join()
  const text = `INSERT INTO ${table} (${names}) SELECT * FROM unnest(${columns.map(({ type }, n) => `$${n + 1}::${type}[]`)})`
  const batch: Value[][] = []
  let bytes = 0
  let copied = 0
  async function flush(): Promise<void> {
    if (move.signal.aborted) throw new VivimError('cancelled', 'Nothing was changed.')
    if (batch.length > 0) await target.query({ text, values: columns.map((_, n) => batch.map((row) => row[n])) })
    copied += batch.splice(0).length
    bytes = 0
    move.onProgress(table, copied)
  }
  for await (const row of source.iterate<Record<string, Value>>(`SELECT ${names} FROM ${table}`)) {
    const values = Object.values(row)
    batch.push(values)
    for (const value of values) bytes += value instanceof Uint8Array ? value.length : 32
    if (bytes >= BATCH_BYTES) await flush()
  }
  await flush()
  if ((await countRows(target, table)) !== copied) throw new VivimError('internal', `The copy of ${table} is incomplete.`)
  return copied
}
