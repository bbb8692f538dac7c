/** Opens and configures SQLite connections. */

import { existsSync } from 'node:fs'
import Database from 'better-sqlite3'
import { VivimError } from '../../contract/errors.ts'
import { Connection } from './connection.ts'
import { toStorageError } from './errors.ts'
import { allowSqliteUris } from './uris.ts'

allowSqliteUris()

/** ASCII `VIVM`. Identifies our database files. */
export const applicationId = 0x5649564d

/** Busy timeout, in milliseconds. Only WAL recovery after a crash takes an exclusive lock. */
const timeout = 2000

/** 8 KiB pages read a typical 3–16 KB chunk 20% faster than 4 KiB, for 10% more disk. 16 KiB was no faster. */
const pageSize = 8192

/** WAL pages (4 MiB) that trigger an idle checkpoint in {@link checkpointWhenIdle}. */
const checkpointPages = 512
/** Auto-checkpoint threshold for a busy writer. Set high because imports and initial syncs rewrite the same pages repeatedly. */
const fullPages = 4 * checkpointPages

/** For all connections: no plaintext temporary files, no trust in schema code, early corruption detection. */
const common = ['temp_store = MEMORY', 'trusted_schema = OFF', 'cell_size_check = ON', 'mmap_size = 0']

/**
 * Opens the single write connection. Sets the page size, application id and WAL mode of a new file.
 * Errors: `store-foreign`, `storage-corrupt`.
 */
export function openWriter(path: string, directory: string): Connection {
  return opening(directory, () => {
    const db = new Database(path, { timeout, fileMustExist: true })
    return guarded(db, () => {
      if (isOurs(db) === 'new') {
        db.pragma(`page_size = ${pageSize}`)
        db.pragma('auto_vacuum = INCREMENTAL')
        db.pragma('journal_mode = WAL')
        db.pragma(`application_id = ${applicationId}`)
      }
      db.pragma('journal_mode = WAL')
      db.pragma('synchronous = FULL')
      // On macOS, a plain fsync leaves data in the drive's cache. Other systems ignore this.
      db.pragma('fullfsync = ON')
      db.pragma('secure_delete = ON')
      db.pragma('foreign_keys = ON')
      // A large batch touches pages across the whole database, and keeps them until its commit. Only a small cache outlasts it.
      db.pragma('cache_size = -4000')
      db.pragma('cache_spill = -32000')
      db.pragma(`wal_autocheckpoint = ${fullPages}`)
      db.pragma(`journal_size_limit = ${2 * fullPages * pageSize}`)
      for (const pragma of common) db.pragma(pragma)
      return new Connection(db, directory)
    })
  })
}

/** Checkpoints a large WAL so that no commit has to, and frees the page cache. */
export function checkpointWhenIdle(writer: Connection): void {
  const [state] = writer.all<{ log: number; checkpointed: number }>('PRAGMA wal_checkpoint(NOOP)')
  if (state && state.log - state.checkpointed >= checkpointPages) writer.pragma('wal_checkpoint(PASSIVE)')
  writer.exec('PRAGMA shrink_memory')
}

/** Opens a read-only connection on any thread. A writer must have created the database. */
export function openReadOnly(path: string, directory: string): Connection {
  return opening(directory, () => {
    if (!existsSync(path)) throw new VivimError('unavailable', 'The database does not exist yet.')
    const db = new Database(path, { readonly: true, fileMustExist: true, timeout })
    return guarded(db, () => {
      if (isOurs(db) === 'new') throw new VivimError('unavailable')
      db.pragma('query_only = ON')
      db.pragma('cache_size = -8000')
      for (const pragma of common) db.pragma(pragma)
      return new Connection(db, directory)
    })
  })
}

/** Opens a private in-memory database. */
export function openInMemory(): Connection {
  const db = new Database(':memory:')
  db.pragma('auto_vacuum = INCREMENTAL')
  db.pragma('foreign_keys = ON')
  db.pragma(`application_id = ${applicationId}`)
  for (const pragma of common) db.pragma(pragma)
  return new Connection(db)
}

/** Distinguishes our database from an empty file. Throws `store-foreign` for any other database. */
function isOurs(db: Database.Database): 'ours' | 'new' {
  const mark = db.pragma('application_id', { simple: true })
  if (mark === applicationId) return 'ours'
  const tables = db.prepare('SELECT count(*) FROM sqlite_schema').pluck().get()
  if (mark === 0 && tables === 0) return 'new'
  throw new VivimError('store-foreign', 'Its store.db is another program’s database.')
}

function guarded(db: Database.Database, work: () => Connection): Connection {
  try {
    return work()
  } catch (error) {
    db.close()
    throw error
  }
}

function opening(directory: string, work: () => Connection): Connection {
  try {
    return work()
  } catch (error) {
    throw toStorageError(error, directory)
  }
}
