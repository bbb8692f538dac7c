/** Writes a snapshot of the PostgreSQL store as a SQLite database, which any node can open. */
import { open, rm } from 'node:fs/promises'
import Database from 'better-sqlite3'
import { VivimError } from '../../contract/errors.ts'
import { type Migration, neverCopied, type Value } from '../../ports/storage.ts'
import { applicationId } from '../storage-sqlite/open.ts'
import type { PostgresReader } from './reader.ts'

/** Errors: `bad-request` if `path` exists, `cancelled`. */
export async function copyToSqlite(
  reader: PostgresReader,
  migrations: readonly Migration[],
  path: string,
  signal?: AbortSignal,
): Promise<void> {
  const file = await open(path, 'wx', 0o600).catch((cause: unknown) => {
    throw new VivimError('bad-request', 'The copy needs a new file in a folder that exists.', { cause })
  })
  await file.close()
  const copy = new Database(path)
  try {
    await using snapshot = await reader.snapshot()
    copy.pragma('foreign_keys = OFF')
    copy.pragma(`application_id = ${applicationId}`)
    copy.pragma('auto_vacuum = INCREMENTAL')
    copy.exec('BEGIN')
    for (const migration of migrations) if ('sql' in migration) copy.exec(migration.sql)
    for (const table of copy.prepare<[], string>("SELECT name FROM sqlite_schema WHERE type = 'table'").pluck().all()) {
      if (neverCopied.includes(table)) continue
      // Generated columns are not listed.
      const columns = copy.prepare('SELECT name FROM pragma_table_info(?)').pluck().all(table)
      const insert = copy.prepare(`INSERT INTO ${table} (${columns.join()}) VALUES (${columns.map(() => '?').join()})`)
      for await (const row of snapshot.iterate<Record<string, Value>>(`SELECT ${columns.join()} FROM ${table}`)) {
        if (signal?.aborted) throw new VivimError('cancelled')
        insert.run(Object.values(row))
      }
    }
    copy.pragma(`user_version = ${migrations.at(-1)?.version}`)
    copy.exec('COMMIT')
    copy.close()
  } catch (error) {
    copy.close()
    await rm(path, { force: true })
    throw error
  }
}
