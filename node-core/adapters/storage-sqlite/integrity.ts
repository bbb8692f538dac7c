/** SQLite integrity checks. */
import type { Connection } from './connection.ts'
import { toStorageError } from './errors.ts'

/**
 * Returns the problems found, or none if healthy. `quick` checks page structure and allocation. `full` checks indexes one
 * table at a time, to keep snapshots short.
 * Invariant: messages identify tables, rows and pages but never include content.
 */
export function integrityErrors(connection: Connection, stage: 'quick' | 'full'): string[] {
  try {
    if (stage === 'quick') return found(connection, 'SELECT quick_check AS damage FROM pragma_quick_check')
    const tables = connection.all<{ name: string }>("SELECT name FROM sqlite_schema WHERE type = 'table' AND rootpage > 0")
    return tables.flatMap(({ name }) =>
      found(connection, 'SELECT integrity_check AS damage FROM pragma_integrity_check(?)', [name]),
    )
  } catch (error) {
    // Severe corruption can abort the check itself.
    const failure = toStorageError(error)
    if (failure.code === 'storage-corrupt') return ['The database is too damaged to finish the check.']
    throw failure
  }
}

const found = (connection: Connection, sql: string, parameters: string[] = []): string[] =>
  connection
    .all<{ damage: string }>(sql, parameters)
    .map((row) => row.damage)
    .filter((damage) => damage !== 'ok')
