/**
 * The store of rows: the log's events and chunks, and every projection's tables.
 * SQL in the dialect that SQLite and PostgreSQL share (`?` for parameters, the adapter rewrites them);
 * statements are constants, or put together of constants, so that an adapter can prepare each once.
 * A statement names its account for each of the account's tables, and joins none of the node's (`app/cluster/tables.ts`).
 * Acceptance suite: `tests/acceptance/storage.ts`.
 * Errors: `storage-full`, `storage-busy`, `storage-corrupt`, `store-locked`, `store-foreign`, `store-too-new`,
 * `store-too-old`.
 *
 * Invariant: only {@link Transactor} writes, and a process runs one transaction at a time. A failed statement must fail its
 * transaction, because PostgreSQL cannot continue after one.
 */
export type Value = null | number | bigint | string | Uint8Array

/** A statement and its parameters. */
export interface Query {
  readonly sql: string
  readonly parameters: readonly Value[]
}

/** Read-only access. A separate type, so that it cannot be passed to code that writes. */
export interface Reader {
  /** All rows. The caller names the row's shape, which its own migration defines. */
  all<Row>(sql: string, parameters?: readonly Value[]): Promise<Row[]>
  /** The first row, or undefined. */
  get<Row>(sql: string, parameters?: readonly Value[]): Promise<Row | undefined>
  /** Rows one by one, for results that do not fit in memory. */
  iterate<Row>(sql: string, parameters?: readonly Value[]): AsyncIterable<Row>
}

/** Inside a transaction: its own writes are visible to its reads. */
export interface Transaction extends Reader {
  /** Set if statements that are issued together take less time than one after another. */
  readonly pipelined?: true
  /** Set if accounts are spread over several servers. No column `account` is generated there. */
  readonly distributed?: boolean
  /** Runs a write statement. Returns the number of changed rows and, on SQLite only, the last inserted id. */
  run(sql: string, parameters?: readonly Value[]): Promise<{ changes: number; lastId?: number }>
}

/** Read-write access. */
export interface Transactor extends Reader {
  /**
   * Runs `work` in one transaction: all of it becomes durable (synced to disk) before the promise resolves, or
   * none of it when `work` throws. Transactions queue; a transaction must not wait on anything but its own statements.
   */
  transaction<T>(work: (tx: Transaction) => Promise<T>): Promise<T>
}

/**
 * A schema migration, run once in its own transaction. The composition root numbers migrations consecutively; the first
 * creates the store. Released migrations never change.
 * Invariant: every table is STRICT, which the adapter enforces.
 */
export type Migration = { readonly version: number; readonly name: string } & (
  | { readonly sql: string }
  | { readonly run: (tx: Transaction) => Promise<void> }
)

/** Statistics for status, diagnostics and quotas. */
export interface StorageStats {
  /** Bytes of all files of the store. */
  bytes: number
  /** Bytes free on its disk. */
  free: number
  /** Whether the last run ended without closing the store. */
  unclean: boolean
  schemaVersion: number
}

/** A whole store, opened for writing by the one process that holds its lock. */
export interface Storage extends Transactor, AsyncDisposable {
  facts(): Promise<StorageStats>
  /** Runs the database integrity check and returns any problems. Slow on large stores. */
  check(signal?: AbortSignal): Promise<string[]>
  /** Whether these tables agree with their indexes. Present with `salvage`. */
  agreesWithIndexes?(tables: readonly string[]): Promise<boolean>
  /** Rewrites the store without its damaged pages. Absent where a database server looks after them. */
  salvage?(): Promise<void>
  /** Releases free pages and truncates the write-ahead log, in steps that do not block writers. */
  shrink(signal?: AbortSignal): Promise<void>
  /** Writes a consistent snapshot to a new file while the store is in use. */
  copyTo(path: string, signal?: AbortSignal): Promise<void>
}

export interface Statement extends Query {
  /** Fails the whole call with `conflict` unless the statement changes or returns at least one row. */
  readonly required?: boolean
}
export interface StatementResult {
  /** The number of rows changed or returned. */
  readonly count: number
  /** The rows of a SELECT or a RETURNING clause. */
  readonly rows: readonly Record<string, Value>[]
}

/**
 * The tables that no copy of the store holds. Ratchet secrets and period keys would keep old messages readable, and a restore
 * would reuse a ratchet's keys. Vectors reveal their text, and the index of posts may still hold a revoked post's words. Both are
 * made again.
 */
export const neverCopied: readonly string[] = [
  'mls_session',
  'period_key',
  'conversation_vector',
  'record_vector',
  'cached_vector',
  ...['document', 'state', 'segment', 'block', 'deleted'].map((name) => `post_search_${name}`),
]
