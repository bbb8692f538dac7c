/**
 * Single-file SQLite storage. One connection writes, on the opening thread. Reads outside a transaction use read-only
 * connections and see only committed data.
 */
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Migration, Storage, StorageStats, Transaction, Value } from '../../ports/storage.ts'
import { fileSize } from '../optional-file.ts'
import type { Connection } from './connection.ts'
import { copyBeforeMigration, copyStore } from './copy.ts'
import { toStorageError } from './errors.ts'
import { makePrivateDirectory, makePrivateFile, storeFiles } from './files.ts'
import { freeBytes } from './free-disk.ts'
import type { Background } from './holder.ts'
import { type CheckStage, checkStore } from './job.ts'
import { type DirectoryLock, lockDirectory } from './lock.ts'
import { migrate, newestVersion, schemaVersion } from './migrate.ts'
import { checkpointWhenIdle, openWriter } from './open.ts'
import { Queue } from './queue.ts'
import { openSqliteReader, type SqliteReader } from './reader.ts'
import { salvageStore } from './salvage.ts'
import { runTransaction } from './transaction.ts'

/** Pages per incremental vacuum step: 2 MiB, a few milliseconds. */
const shrinkPages = 256
/** Milliseconds without a transaction before the idle checkpoint. */
const IDLE_AFTER_MS = 1000

export interface SqliteOptions {
  /** The data directory. Created with mode 0700 if missing. */
  readonly directory: string
  readonly migrations: readonly Migration[]
  /** See {@link lockDirectory}. */
  readonly background?: Background | undefined
  /** Receives each stage of the background check after an unclean shutdown. Omit it to skip the check. */
  readonly onIntegrity?: (found: CheckStage) => void
}

/**
 * Opens the database for writing, creating or migrating it as needed.
 * Errors: `store-locked`, `store-foreign`, `store-too-new`, `store-too-old`, `storage-corrupt`, `storage-full` (no space for
 * the pre-migration backup).
 */
export async function openSqliteStorage(options: SqliteOptions): Promise<SqliteStorage> {
  const { directory, migrations, onIntegrity } = options
  newestVersion(migrations)
  try {
    await makePrivateDirectory(directory)
    const lock = await lockDirectory(directory, options.background)
    try {
      const writer = await openMigrated(directory, migrations)
      return new SqliteStorage(
        { directory, migrations, lock, writer, readers: await openSqliteReader({ directory }) },
        onIntegrity,
      )
    } catch (error) {
      await lock.release(!lock.unclean)
      throw error
    }
  } catch (error) {
    throw toStorageError(error, directory)
  }
}

async function openMigrated(directory: string, migrations: readonly Migration[]): Promise<Connection> {
  const { store } = storeFiles(directory)
  await makePrivateFile(store)
  const writer = openWriter(store, directory)
  try {
    const isNew = schemaVersion(writer) === 0
    await migrate(writer, migrations, async (version) => {
      if (!isNew) await copyBeforeMigration(directory, version)
    }).catch(async (error: unknown) => {
      if (!isVivimError(error, 'storage-corrupt')) throw error
      await salvageStore(directory, migrations)
    })
    return writer
  } catch (error) {
    writer.close()
    throw error
  }
}

interface StorageDeps {
  readonly directory: string
  readonly migrations: readonly Migration[]
  readonly lock: DirectoryLock
  readonly writer: Connection
  readonly readers: SqliteReader
}

export class SqliteStorage implements Storage {
  readonly #directory: string
  readonly #migrations: readonly Migration[]
  readonly #store: string
  readonly #lock: DirectoryLock
  readonly #writer: Connection
  readonly #readers: SqliteReader
  readonly #queue = new Queue()
  readonly #closing = new AbortController()
  /** Checks and copies under way. */
  readonly #jobs = new Set<Promise<void>>()
  /** Idle timer, reset by each transaction. */
  readonly #rest = setTimeout(
    () => void this.#queue.run(() => checkpointWhenIdle(this.#writer)).catch(nothing),
    IDLE_AFTER_MS,
  ).unref()
  #closed: Promise<void> | undefined

  /** Use {@link openSqliteStorage}. */
  constructor({ directory, migrations, lock, writer, readers }: StorageDeps, onIntegrity?: (found: CheckStage) => void) {
    this.#directory = directory
    this.#store = storeFiles(directory).store
    this.#migrations = migrations
    this.#lock = lock
    this.#writer = writer
    this.#readers = readers
    if (lock.unclean && onIntegrity) void this.#checkInBackground(onIntegrity)
  }

  transaction<T>(work: (tx: Transaction) => Promise<T>): Promise<T> {
    return this.#queue.run(() => runTransaction(this.#writer, work)).finally(() => this.#rest.refresh())
  }

  all<Row>(sql: string, parameters?: readonly Value[]): Promise<Row[]> {
    return this.#readers.all<Row>(sql, parameters)
  }

  get<Row>(sql: string, parameters?: readonly Value[]): Promise<Row | undefined> {
    return this.#readers.get<Row>(sql, parameters)
  }

  iterate<Row>(sql: string, parameters?: readonly Value[]): AsyncIterable<Row> {
    return this.#readers.iterate<Row>(sql, parameters)
  }

  async facts(): Promise<StorageStats> {
    const sizes = await Promise.all(['', '-wal', '-shm'].map((end) => fileSize(this.#store + end)))
    return {
      bytes: sizes.reduce<number>((sum, size) => sum + (size ?? 0), 0),
      free: await freeBytes(this.#directory),
      unclean: this.#lock.unclean,
      schemaVersion: await this.#queue.run(() => schemaVersion(this.#writer)),
    }
  }

  async check(signal?: AbortSignal): Promise<string[]> {
    const damages: string[] = []
    await this.#job(signal, (either) => checkStore(this.#store, (found) => void damages.push(...found.damages), either))
    return [...new Set(damages)]
  }

  async agreesWithIndexes(tables: readonly string[]): Promise<boolean> {
    for (const table of tables)
      if (await this.get("SELECT 1 FROM pragma_integrity_check(?) WHERE integrity_check <> 'ok'", [table])) return false
    return true
  }

  salvage(): Promise<void> {
    return this.#queue.run(() => salvageStore(this.#directory, this.#migrations))
  }

  async shrink(signal?: AbortSignal): Promise<void> {
    for (let left = Number.POSITIVE_INFINITY; left > 0;) {
      if (signal?.aborted) throw new VivimError('cancelled')
      const now = await this.#queue.run(() => {
        this.#writer.exec(`PRAGMA incremental_vacuum(${shrinkPages})`)
        return Number(this.#writer.pragma('freelist_count'))
      })
      if (now >= left) break
      left = now
      await nextTurn()
    }
    await this.#queue.run(() => truncateWal(this.#writer))
  }

  copyTo(path: string, signal?: AbortSignal): Promise<void> {
    return this.#job(signal, (either) => copyStore(this.#store, path, either))
  }

  /** Waits for queued transactions, checkpoints the WAL and releases the lock. */
  [Symbol.asyncDispose](): Promise<void> {
    this.#closed ??= this.#close()
    return this.#closed
  }

  async #close(): Promise<void> {
    this.#closing.abort()
    await this.#queue.close()
    clearTimeout(this.#rest)
    await Promise.allSettled(this.#jobs)
    await this.#readers[Symbol.asyncDispose]()
    await this.#lock.release(closeWriter(this.#writer))
  }

  async #checkInBackground(onIntegrity: (found: CheckStage) => void): Promise<void> {
    try {
      await this.#job(undefined, (closing) => checkStore(this.#store, onIntegrity, closing))
    } catch (error) {
      // Report any failure other than shutdown as an integrity problem.
      if (!this.#closing.signal.aborted)
        onIntegrity({ stage: 'full', damages: [`The check failed: ${toStorageError(error).message}`] })
    }
  }

  /** Runs a job that is cancelled by `signal` or by closing the store. */
  async #job(signal: AbortSignal | undefined, work: (either: AbortSignal) => Promise<void>): Promise<void> {
    const job = work(signal ? AbortSignal.any([signal, this.#closing.signal]) : this.#closing.signal)
    this.#jobs.add(job)
    try {
      await job
    } finally {
      this.#jobs.delete(job)
    }
  }
}

/** Closes the writer and returns whether it closed cleanly. A failure only triggers a check at the next start. */
function closeWriter(writer: Connection): boolean {
  try {
    writer.exec('PRAGMA optimize')
    truncateWal(writer)
    return true
  } catch {
    return false
  } finally {
    writer.close()
  }
}

/** Checkpoints and truncates the WAL, unless a reader on another thread still needs it. */
function truncateWal(writer: Connection): void {
  writer.pragma('busy_timeout = 0')
  try {
    writer.pragma('wal_checkpoint(TRUNCATE)')
  } finally {
    writer.pragma('busy_timeout = 2000')
  }
}

/** A failed idle checkpoint is harmless. Later commits report the underlying error. */
const nothing = () => {}
const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))
