/** Schema migrations. */
import { VivimError } from '../../contract/errors.ts'
import type { Migration } from '../../ports/storage.ts'
import type { Connection } from './connection.ts'
import { runTransaction } from './transaction.ts'

/** The final schema version. Error: `internal` if `migrations` is empty or not consecutive. */
export function newestVersion(migrations: readonly Migration[]): number {
  const first = firstVersion(migrations)
  migrations.forEach(({ version, name }, index) => {
    if (version !== first + index)
      throw new VivimError('internal', `Migration “${name}” has version ${version}, expected ${first + index}.`)
  })
  return first + migrations.length - 1
}

/** The baseline version. Older databases are unsupported. */
function firstVersion([first]: readonly Migration[]): number {
  if (!first || first.version < 1) throw new VivimError('internal', 'There is no baseline migration.')
  return first.version
}

/** The store's schema version; 0 for a new one. */
export const schemaVersion = (connection: Connection): number => Number(connection.pragma('user_version'))

/**
 * Runs pending migrations. Each commits together with its version, so a crash leaves a consistent schema.
 * Errors: `store-too-new`, `store-too-old`; `internal` if a migration fails, leaves a non-STRICT table or violates a foreign
 * key.
 * @param beforeChange called once with the first pending version, before any change
 */
export async function migrate(
  connection: Connection,
  migrations: readonly Migration[],
  beforeChange: (version: number) => Promise<void>,
): Promise<void> {
  const newest = newestVersion(migrations)
  const present = schemaVersion(connection)
  if (present > newest)
    throw new VivimError('store-too-new', `The database has version ${present}, but this release supports up to ${newest}.`)
  const first = firstVersion(migrations)
  if (present > 0 && present < first)
    throw new VivimError(
      'store-too-old',
      `The database has version ${present}, but this release requires ${first} or later. Nothing was changed. Export your data with the release that created it, or import your exports into another data directory (--data DIR).`,
    )
  const pending = migrations.filter(({ version }) => version > present)
  const [next] = pending
  if (!next) return
  await beforeChange(next.version)
  // A migration may rebuild a referenced table, so foreign keys are checked at its end instead.
  connection.pragma('foreign_keys = OFF')
  try {
    for (const migration of pending) await step(connection, migration)
  } finally {
    connection.pragma('foreign_keys = ON')
  }
}

async function step(connection: Connection, migration: Migration): Promise<void> {
  await runTransaction(connection, async (tx) => {
    if ('sql' in migration) connection.exec(migration.sql)
    else await migration.run(tx)
    const loose = connection.all<{ name: string }>(looseTables).map((row) => row.name)
    if (loose.length > 0)
      throw new VivimError('internal', `Migration “${migration.name}” leaves tables that are not STRICT: ${loose.join(', ')}.`)
    const broken = connection.all('SELECT 1 FROM pragma_foreign_key_check LIMIT 1')
    if (broken.length > 0) throw new VivimError('internal', `Migration “${migration.name}” violates a foreign key.`)
    connection.pragma(`user_version = ${migration.version}`)
  })
}

const looseTables =
  "SELECT name FROM pragma_table_list WHERE schema = 'main' AND type = 'table' AND strict = 0 AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\'"
