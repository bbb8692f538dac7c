/** Page-level database copy. */
import Database from 'better-sqlite3'
import { VivimError } from '../../contract/errors.ts'
import { neverCopied } from '../../ports/storage.ts'
import type { Connection } from './connection.ts'

/** Pages (8 MiB) copied between cancellation points. */
const stride = 1024

/**
 * Copies the database into the empty file `path` as a single durable, verified file. Nothing else may use `connection`
 * meanwhile.
 * Errors: `storage-full`, `storage-corrupt` if verification fails.
 */
export async function copyInto(connection: Connection, path: string): Promise<void> {
  // Hold one snapshot. Otherwise every concurrent commit would restart the copy.
  connection.run('BEGIN')
  connection.get('SELECT count(*) FROM sqlite_schema')
  try {
    await connection.backup(path, stride)
  } finally {
    connection.run('COMMIT')
  }
  const copy = new Database(path, { fileMustExist: true })
  try {
    copy.pragma('synchronous = FULL')
    copy.pragma('fullfsync = ON')
    copy.pragma('journal_mode = DELETE')
    copy.pragma('secure_delete = ON')
    for (const table of neverCopied)
      if (copy.prepare('SELECT 1 FROM sqlite_schema WHERE name = ?').get(table)) copy.exec(`DELETE FROM ${table}`)
    if (copy.pragma('quick_check(1)', { simple: true }) !== 'ok')
      throw new VivimError('storage-corrupt', 'The copy failed its integrity check.')
  } finally {
    copy.close()
  }
}
