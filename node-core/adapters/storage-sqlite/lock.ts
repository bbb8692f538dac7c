/**
 * Limits a data directory to one process. SQLite holds an OS lock on `lock.db`, released automatically on exit. The
 * `running` file holds the PID for error messages; finding it at startup means an unclean shutdown.
 * Invariant: nothing else in this process opens `lock.db` or `store.db` directly. On POSIX, closing any descriptor of a file
 * drops all of the process's locks on it.
 */

import { open, rm } from 'node:fs/promises'
import Database from 'better-sqlite3'
import { VivimError } from '../../contract/errors.ts'
import { syncFolder } from '../durable-file.ts'
import { readIfThere } from '../optional-file.ts'
import { toStorageError } from './errors.ts'
import { makePrivateFile, storeFiles } from './files.ts'
import { isDiskFull, releaseReserve } from './reserve.ts'
import { allowSqliteUris } from './uris.ts'

allowSqliteUris()

export interface DirectoryLock {
  /** Whether the last holder ended without a clean release. */
  readonly unclean: boolean
  /** Releases the lock. `clean` records that the database closed properly. */
  release(clean: boolean): Promise<void>
}

/** Locks `directory`. Error: `store-locked`, with the holder's PID if known. */
export async function lockDirectory(directory: string): Promise<DirectoryLock> {
  const files = storeFiles(directory)
  // Even a read-only command writes the lock, the PID and SQLite's shared memory.
  if (isDiskFull(directory)) await releaseReserve(directory)
  await makePrivateFile(files.lock)
  const holder = takeLock(files.lock) ?? (await refuse(files.running))
  try {
    const unclean = (await readIfThere(files.running)) !== undefined
    await writeRunning(files.running, directory)
    return {
      unclean,
      async release(clean) {
        try {
          if (clean) {
            await rm(files.running, { force: true })
            await syncFolder(directory)
          }
        } finally {
          holder.close()
        }
      },
    }
  } catch (error) {
    holder.close()
    throw toStorageError(error, directory)
  }
}

/** Returns the connection holding the lock, or undefined if it is already taken. */
function takeLock(path: string): Database.Database | undefined {
  const db = new Database(path, { timeout: 0 })
  try {
    db.exec('BEGIN EXCLUSIVE')
    return db
  } catch (error) {
    db.close()
    const failure = toStorageError(error)
    if (failure.code === 'storage-busy') return undefined
    throw failure
  }
}

async function refuse(running: string): Promise<never> {
  const pid = Number.parseInt((await readIfThere(running)) ?? '', 10)
  throw new VivimError('store-locked', Number.isInteger(pid) ? `It is locked by process ${pid}.` : undefined)
}

/** Synced before the database is touched, so that a power loss is always detected as unclean. */
async function writeRunning(path: string, directory: string): Promise<void> {
  const file = await open(path, 'w', 0o600)
  try {
    await file.writeFile(`${process.pid}\n`)
    await file.sync()
  } finally {
    await file.close()
  }
  await syncFolder(directory)
}
