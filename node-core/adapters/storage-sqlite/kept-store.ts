/**
 * Deletes the period keys in a database that a restore or a repair has set aside. No node runs on that database, so nothing else
 * would delete them.
 */
import Database from 'better-sqlite3'
import { fileSize } from '../optional-file.ts'

const SMALLEST_PAGE_BYTES = 512

/** Leaves the keys if the database is too damaged to change, or the disk is full. Neither must stop a restore or a repair. */
export async function deletePeriodKeysIn(path: string): Promise<void> {
  // SQLite would take a smaller file for a new database, and discard its write-ahead log.
  if (((await fileSize(path)) ?? 0) < SMALLEST_PAGE_BYTES) return
  let db: Database.Database | undefined
  try {
    db = new Database(path, { fileMustExist: true })
    db.pragma('secure_delete = ON')
    db.exec('DELETE FROM period_key')
  } catch (error) {
    if (!(error instanceof Database.SqliteError)) throw error
  } finally {
    db?.close()
  }
}
