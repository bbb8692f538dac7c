/** Maps SQLite and file system errors to `VivimError` codes. */
import { statfsSync } from 'node:fs'
import Database from 'better-sqlite3'
import { type ErrorCode, VivimError } from '../../contract/errors.ts'

/** With fewer free bytes than this, an I/O error is treated as a full disk. */
const nothingLeft = 1 << 20

/** Codes that indicate corruption, as opposed to a failed write. */
const damage = /^SQLITE_(CORRUPT|NOTADB|IOERR_(CORRUPTFS|DATA|SHORT_READ))/

/**
 * Converts any error to a `VivimError`. Constraint violations and invalid SQL are bugs, so they map to `internal`.
 * @param directory the database directory, used to distinguish a full disk from an I/O failure
 */
export function toStorageError(error: unknown, directory?: string): VivimError {
  if (error instanceof VivimError) return error
  const code = codeOf(error)
  return new VivimError(kindOf(code, directory), undefined, { cause: error })
}

function kindOf(code: string, directory: string | undefined): ErrorCode {
  if (code === 'SQLITE_FULL' || code === 'ENOSPC' || code === 'EDQUOT') return 'storage-full'
  if (code.startsWith('SQLITE_BUSY') || code.startsWith('SQLITE_LOCKED')) return 'storage-busy'
  if (damage.test(code)) return 'storage-corrupt'
  if (code.startsWith('SQLITE_CANTOPEN')) return 'unavailable'
  // SQLite hides errno, so a sync or file extension on a full disk surfaces as IOERR.
  if (code.startsWith('SQLITE_IOERR') && isFull(directory)) return 'storage-full'
  return 'internal'
}

function codeOf(error: unknown): string {
  if (error instanceof Database.SqliteError) return error.code
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : ''
}

function isFull(directory: string | undefined): boolean {
  if (directory === undefined) return false
  try {
    const { bavail, bsize } = statfsSync(directory)
    return bavail * bsize < nothingLeft
  } catch {
    return false
  }
}
