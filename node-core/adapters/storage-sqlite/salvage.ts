/**
 * Rewrites a database that has damaged pages, which SQLite can neither read nor drop. The readable rows go into a new file, and one
 * transaction copies that over the store, so a crash or a full disk changes nothing.
 */
import { join } from 'node:path'
import Database from 'better-sqlite3'
import { VivimError } from '../../contract/errors.ts'
import type { Migration } from '../../ports/storage.ts'
import { fileSize } from '../optional-file.ts'
import { Connection } from './connection.ts'
import { makeCopy } from './copy.ts'
import { toStorageError } from './errors.ts'
import { makePrivateDirectory, makePrivateFile, removeStore, storeFiles } from './files.ts'
import { ensureFree } from './free-disk.ts'
import { deletePeriodKeysIn } from './kept-store.ts'
import { migrate, newestVersion, schemaVersion } from './migrate.ts'

/** Without all rows of these, the store would open as another account, or fork its chains. */
const essential = ['account', 'data_key', 'device']
const ALL_PAGES = 2 ** 31 - 1

/**
 * Lists the tables that lost rows in `damage`. If any did, the damaged file is kept. Nothing else may write meanwhile.
 * Errors: `storage-corrupt` if only a restore helps, `storage-full`.
 */
export async function salvageStore(directory: string, migrations: readonly Migration[]): Promise<void> {
  const { store, salvaged, damaged } = storeFiles(directory)
  const size = (await fileSize(store)) ?? 0
  await removeStore(salvaged)
  // For the new file, the kept one and the write-ahead log.
  await ensureFree(directory, 3 * size)
  await using cleanup = new AsyncDisposableStack()
  try {
    cleanup.defer(() => removeStore(salvaged))
    await makePrivateFile(salvaged)
    const from = cleanup.adopt(new Database(store, { readonly: true }), (db) => void db.close())
    const to = cleanup.adopt(new Database(salvaged), (db) => void db.close())
    const incomplete = copyDatabase(from, to)
    if (incomplete.some((table) => essential.includes(table))) throw new VivimError('storage-corrupt')
    const connection = new Connection(to, directory)
    const isUpgraded = schemaVersion(connection) < newestVersion(migrations)
    await migrate(connection, migrations, async () => {})
    const list = to.prepare("INSERT OR IGNORE INTO damage (account, kind, name) SELECT id, 'pages', ? FROM account")
    for (const table of incomplete.length > 0 ? incomplete : ['']) list.run(table)
    if (incomplete.length > 0 || isUpgraded) {
      await makePrivateDirectory(damaged)
      await makeCopy(join(damaged, `store-${Date.now()}.db`), size, async (path) => {
        await from.backup(path)
        await deletePeriodKeysIn(path)
      })
    }
    await to.backup(store, { progress: () => ALL_PAGES })
  } catch (error) {
    throw toStorageError(error, directory)
  }
}

/** Returns the tables that may have lost rows. */
function copyDatabase(from: Database.Database, to: Database.Database): string[] {
  for (const pragma of ['cell_size_check = ON', 'temp_store = MEMORY']) from.pragma(pragma)
  for (const name of ['page_size', 'auto_vacuum', 'application_id', 'user_version'])
    to.pragma(`${name} = ${Number(from.pragma(name, { simple: true }))}`)
  for (const pragma of ['synchronous = OFF', 'journal_mode = MEMORY', 'foreign_keys = OFF', 'temp_store = MEMORY'])
    to.pragma(pragma)
  const schema = from
    .prepare<[], { type: string; name: string; sql: string }>(
      "SELECT type, name, sql FROM sqlite_schema WHERE name NOT LIKE 'sqlite%' ORDER BY type <> 'table'",
    )
    .all()
  return to.transaction(() => {
    for (const { type, sql } of schema) if (type !== 'trigger') to.exec(sql)
    const incomplete = schema.filter(({ type, name }) => type === 'table' && !copyTable(from, to, name))
    for (const { type, sql } of schema) if (type === 'trigger') to.exec(sql)
    return incomplete.map(({ name }) => name)
  })()
}

/** Returns whether every row was copied. */
function copyTable(from: Database.Database, to: Database.Database, table: string): boolean {
  const columns = to
    .prepare<[string], { name: string; pk: number }>('SELECT name, pk FROM pragma_table_info(?) ORDER BY pk')
    .all(table)
  const names = columns.map(({ name }) => `"${name}"`)
  const hasRowid = to.prepare('SELECT wr FROM pragma_table_list(?)').pluck().get(table) === 0
  const key = hasRowid ? ['rowid'] : names.filter((_, at) => columns[at]?.pk)
  const insert = to.prepare(`INSERT INTO "${table}" (${names}) VALUES (${names.map(() => '?')})`)
  let isWhole = true

  /** Returns false if it met a damaged page. */
  function copy(where: string, order: 'ASC' | 'DESC', ...parameters: unknown[]): boolean {
    const sql = `SELECT ${names} FROM "${table}" NOT INDEXED WHERE ${where} ORDER BY ${key.map((name) => `${name} ${order}`)}`
    return succeeds(/^SQLITE_(CORRUPT|TOOBIG|IOERR_(READ|SHORT_READ|DATA|CORRUPTFS))/, () => {
      for (const row of from
        .prepare(sql)
        .raw()
        .safeIntegers()
        .iterate(...parameters))
        if (!succeeds(/^SQLITE_(CONSTRAINT|MISMATCH)/, () => insert.run(row))) isWhole = false
    })
  }
  /** Halves the range until only the damaged rows are left out. */
  function copyRange(where: string, low: number, high: number): void {
    if (copy(where, 'ASC', low, high) || low === high) return
    const middle = low + Math.floor((high - low) / 2)
    copyRange(where, low, middle)
    copyRange(where, middle + 1, high)
  }

  if (copy('true', 'ASC')) return isWhole
  copy('true', 'DESC')
  // That misses the rows between two damaged pages. The log's rows cannot be derived, so they are looked up by key.
  if (table !== 'event' && table !== 'chunk') return false
  const logs = from.prepare<[], { account: number; last: number }>(
    'SELECT account, max(position) AS last FROM device GROUP BY account',
  )
  for (const { account, last } of logs.all()) {
    if (table === 'event') copyRange(`account = ${account} AND position BETWEEN ? AND ?`, 1, last)
    else copyRange('id BETWEEN ? AND ?', account * 2 ** 40, account * 2 ** 40 + (last + 1) * 2 ** 10)
  }
  return false
}

function succeeds(expected: RegExp, work: () => unknown): boolean {
  try {
    work()
    return true
  } catch (error) {
    if (error instanceof Database.SqliteError && expected.test(error.code)) return false
    throw error
  }
}
