/** Reads another program's SQLite database from one consistent snapshot, without changing it. */
import { existsSync, realpathSync, type Stats, statSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { zstdDecompressSync } from 'node:zlib'
import Database from 'better-sqlite3'
import { attempt } from '../../../contract/attempt.ts'
import type { Json, JsonObject } from '../../../contract/content.ts'
import { isVivimError } from '../../../contract/errors.ts'
import { importReason } from '../../../contract/library/import-reasons.ts'
import type { ExportFile } from '../formats/format.ts'
import { importError } from './errors.ts'
import { elementLimit } from './limits.ts'
import { copyWithLog, withLog } from './write-ahead-log.ts'

/** A row. Blobs are buffers. */
export type Row = Readonly<Record<string, string | number | Buffer | null | undefined>>

export interface Snapshot extends Disposable {
  /** The stored columns of each ordinary table. Views and virtual tables run the file's own SQL, so they are left out. */
  readonly tables: ReadonlyMap<string, readonly string[]>
  /** Runs a query. Error: `import-damaged`. */
  all(sql: string, ...parameters: (string | number)[]): Row[]
  /** Returns a function that loads the rows with a given value in `column`. Linear even if the table has no index. */
  rowsBy(table: string, column: string, order: string): (value: string) => Row[]
}

/** The largest database that is read into memory. SQLite makes a second copy. */
const MEMORY_BYTES = 128 * 1024 * 1024
/** Milliseconds to wait for the program's write to finish. */
const BUSY_MS = 3000
/** A log that changes within this many milliseconds is being written. */
const WRITING_MS = 30

export const looksLikeDatabase = async (file: ExportFile): Promise<boolean> =>
  Buffer.from(await file.head(16)).toString('latin1') === 'SQLite format 3\0'

/**
 * A local file is read in one transaction. An uploaded or archived one is read in memory, with its write-ahead log
 * `wal`, so that no unencrypted copy reaches the disk.
 * Errors: `import-damaged`, `import-too-large`, `database-locked`.
 */
export async function openSnapshot(file: ExportFile, wal?: ExportFile): Promise<Snapshot> {
  let opened: Database.Database | undefined
  try {
    const database = file.local === undefined ? await inMemory(file, wal) : withoutLock(await openLocal(file.local), file.size)
    opened = database
    return snapshotOf(database, file)
  } catch (error) {
    opened?.close()
    throw toImportError(file, error)
  }
}

/**
 * Opens another program's database in a read transaction, without writing to its `-shm` file. An ordinary reader that finds no
 * lock on that file truncates it, which kills a program that has lost its lock but still maps the file. Throws SQLite's errors.
 */
export async function openLocal(given: string, timeout = BUSY_MS): Promise<Database.Database> {
  const path = realpathSync(given)
  const statLog = (): Stats | undefined => statSync(`${path}-wal`, { throwIfNoEntry: false })
  const log = statLog()
  const copied = async (): Promise<Database.Database | undefined> => {
    const bytes = statSync(path).size + (log?.size ?? 0) <= MEMORY_BYTES ? await copyWithLog(path) : undefined
    return bytes && fromBytes(bytes)
  }
  // Without the program's lock, SQLite reads the whole log again after each commit, and gives up only after ten seconds.
  const isWriting = log?.size && (await setTimeout(WRITING_MS).then(statLog))?.mtimeMs !== log.mtimeMs
  const database = (isWriting ? await copied() : undefined) ?? inPlace(path, timeout) ?? (await copied())
  if (!database) throw new Database.SqliteError('The database cannot be read safely now.', 'SQLITE_BUSY')
  return database
}

/** Undefined if SQLite cannot open the file where it is, as in a read-only folder or without `allowSqliteUris`. */
function inPlace(path: string, timeout: number): Database.Database | undefined {
  // Windows neither loses locks nor truncates a mapped file.
  const needsGuard = process.platform !== 'win32' && existsSync(`${path}-shm`)
  let database: Database.Database | undefined
  try {
    database = new Database(needsGuard ? `${pathToFileURL(path)}?readonly_shm=1` : path, {
      readonly: true,
      fileMustExist: true,
      timeout,
    })
    return database.exec('BEGIN; SELECT count(*) FROM sqlite_schema')
  } catch (error) {
    database?.close()
    if (/^SQLITE_(?:CANTOPEN|PROTOCOL|READONLY_(?:DIRECTORY|CANTINIT|RECOVERY))/.test(codeOf(error))) return undefined
    throw error
  }
}

/** Without a write-ahead log, a reader blocks the program's writes, so hold the lock only for a copy. */
function withoutLock(database: Database.Database, size: number): Database.Database {
  if (database.memory || size > MEMORY_BYTES || database.pragma('journal_mode', { simple: true }) === 'wal') return database
  try {
    return fromBytes(database.serialize())
  } finally {
    database.close()
  }
}

async function inMemory(file: ExportFile, wal: ExportFile | undefined): Promise<Database.Database> {
  if (file.size + (wal?.size ?? 0) > MEMORY_BYTES)
    throw importError('import-too-large', file.path, importReason('database-large', { limit: MEMORY_BYTES }))
  const load = async (one: ExportFile): Promise<Buffer> => {
    const { buffer, byteOffset, byteLength } = await one.bytes(MEMORY_BYTES)
    return Buffer.from(buffer, byteOffset, byteLength)
  }
  return fromBytes(wal ? withLog(await load(file), await load(wal)) : await load(file))
}

function fromBytes(bytes: Buffer): Database.Database {
  // An in-memory database cannot be in WAL mode, which these two header bytes declare.
  if (bytes.length >= 20) bytes.fill(1, 18, 20)
  return new Database(bytes, { readonly: true })
}

function snapshotOf(database: Database.Database, file: ExportFile): Snapshot {
  database.pragma('trusted_schema = OFF')
  database.pragma('cell_size_check = ON')
  const statements = new Map<string, Database.Statement<unknown[], Row>>()
  const all: Snapshot['all'] = (sql, ...parameters) => {
    try {
      const statement = statements.getOrInsertComputed(sql, () => database.prepare<unknown[], Row>(sql))
      return statement.all(...parameters)
    } catch (error) {
      throw toImportError(file, error)
    }
  }
  const tables = new Map<string, string[]>()
  for (const { name } of all(
    "SELECT name FROM sqlite_schema WHERE type = 'table' AND rootpage > 0 AND sql LIKE 'CREATE TABLE%'",
  )) {
    const columns = all('SELECT name, hidden FROM pragma_table_xinfo(?)', String(name))
    // A generated column also runs the file's SQL.
    if (columns.every(({ hidden }) => hidden === 0))
      tables.set(
        String(name),
        columns.map((column) => String(column['name'])),
      )
  }
  return {
    tables,
    all,
    rowsBy(table, column, order) {
      const lookUp = `SELECT * FROM "${table}" WHERE ${column} = ? ORDER BY ${order}`
      if (all(`EXPLAIN QUERY PLAN ${lookUp}`, '').some(({ detail }) => String(detail).startsWith('SEARCH')))
        return (value) => all(lookUp, value)
      const groups = Map.groupBy(all(`SELECT rowid AS at, ${column} AS value FROM "${table}"`), ({ value }) => String(value))
      const sql = `SELECT * FROM "${table}" WHERE rowid IN (SELECT value FROM json_each(?)) ORDER BY ${order}`
      return (value) => all(sql, JSON.stringify((groups.get(value) ?? []).map(({ at }) => at)))
    },
    [Symbol.dispose]: () => void database.close(),
  }
}

const codeOf = (error: unknown): string => (error instanceof Database.SqliteError ? error.code : '')

function toImportError(file: ExportFile, error: unknown): unknown {
  if (isVivimError(error) || !codeOf(error)) return error
  return /^SQLITE_(?:BUSY|LOCKED|PROTOCOL|READONLY_ROLLBACK)/.test(codeOf(error))
    ? importError('database-locked', file.path, importReason('database-locked'), error)
    : importError('import-damaged', file.path, importReason('database-damaged'), error)
}

/** A row's text and numbers. */
export const fieldsOf = (row: Row): JsonObject =>
  Object.fromEntries(
    Object.entries(row).filter((entry): entry is [string, string | number] => /^(?:string|number)$/.test(typeof entry[1])),
  )

/** Parses a column that holds JSON as text or as a blob. Undefined if it does not. */
export function jsonIn(value: Row[string]): Json | undefined {
  return attempt(() => JSON.parse(String(value)))
}

/** The same for a blob that is compressed with zstd. */
export const zstdJsonIn = (value: Row[string]): Json | undefined =>
  Buffer.isBuffer(value) ? attempt(() => jsonIn(zstdDecompressSync(value, { maxOutputLength: elementLimit }))) : undefined
