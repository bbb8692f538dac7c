/**
 * Limits a data directory to one process. SQLite holds an OS lock on `lock.db`, released automatically on exit. The
 * `running` file holds the PID for error messages; finding it at startup means an unclean shutdown.
 * A background node says so in that file. It closes the store when another process creates the `wanted` file.
 * Invariant: nothing else in this process opens `lock.db` or `store.db` directly. On POSIX, closing any descriptor of a file
 * drops all of the process's locks on it.
 */

import { existsSync } from 'node:fs'
import { open, rm, writeFile } from 'node:fs/promises'
import { setTimeout as wait } from 'node:timers/promises'
import Database from 'better-sqlite3'
import { VivimError } from '../../contract/errors.ts'
import { assertNotRedirected } from '../confinement.ts'
import { syncFolder } from '../durable-file.ts'
import { toStorageError } from './errors.ts'
import { makePrivateFile, storeFiles } from './files.ts'
import { type Background, holderText, readHolder, yieldsTo } from './holder.ts'
import { isDiskFull, releaseReserve } from './reserve.ts'
import { allowSqliteUris } from './uris.ts'

allowSqliteUris()

export interface DirectoryLock {
  /** Whether the last holder ended without a clean release. */
  readonly unclean: boolean
  /** Releases the lock. `clean` records that the database closed properly. */
  release(clean: boolean): Promise<void>
}

/** A background node may be upgrading the store, which it cannot interrupt. */
const YIELD_WAIT_MS = 60_000
/** A holder has no `running` file for a moment after it takes the lock, and before it releases it. */
const UNKNOWN_HOLDER_WAIT_MS = 1000
const RETRY_MS = 25

/**
 * Locks `directory`. With `background`, the caller must close the store when it is wanted.
 * Error: `store-locked`, with the holder's PID if known.
 */
export async function lockDirectory(directory: string, background?: Background): Promise<DirectoryLock> {
  const files = storeFiles(directory)
  assertNotRedirected(directory)
  // Even a read-only command writes the lock, the PID and SQLite's shared memory.
  if (isDiskFull(directory)) await releaseReserve(directory)
  await makePrivateFile(files.lock)
  const holder = takeLock(files.lock) ?? (await takeFromBackground(directory, background))
  try {
    const unclean = (await readHolder(directory)) !== undefined
    await rm(files.wanted, { force: true })
    await writeRunning(files.running, directory, background)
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

/** Whether any process holds the lock. */
export function isLocked(directory: string): boolean {
  const { lock } = storeFiles(directory)
  return existsSync(lock) && takeLock(lock)?.close() === undefined
}

/** Asks a background node for the lock, and waits for it. Error: `store-locked`. */
async function takeFromBackground(directory: string, asker: Background | undefined): Promise<Database.Database> {
  const files = storeFiles(directory)
  const started = performance.now()
  let patience = UNKNOWN_HOLDER_WAIT_MS
  for (;;) {
    const { pid, background } = (await readHolder(directory)) ?? {}
    const yields = yieldsTo(background, asker)
    if (yields) patience = YIELD_WAIT_MS
    if ((pid && !yields) || performance.now() - started > patience)
      throw new VivimError('store-locked', pid ? `It is locked by process ${pid}.` : undefined)
    if (yields) await writeFile(files.wanted, '', { mode: 0o600 })
    await wait(RETRY_MS)
    const holder = takeLock(files.lock)
    if (holder) return holder
  }
}

/** Synced before the database is touched, so that a power loss is always detected as unclean. */
async function writeRunning(path: string, directory: string, background: Background | undefined): Promise<void> {
  const file = await open(path, 'w', 0o600)
  try {
    await file.writeFile(holderText(background))
    await file.sync()
  } finally {
    await file.close()
  }
  await syncFolder(directory)
}
