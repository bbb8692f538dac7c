/** The interface to the writer thread, which holds the only read-write database connection. */

import type { KeyObject } from 'node:crypto'
import type { EventType } from '../contract/events.ts'
import type { Did } from '../contract/ids.ts'
import type { EventOrigin, Outcome } from '../log/accept/accept.ts'
import type { IncomingEvent } from '../log/accept/check.ts'
import type { Appended, Change } from '../log/append.ts'
import type { SealedChunk } from '../log/encoding/chunk.ts'
import type { PostIndexChange } from '../ports/documents.ts'
import type { Query, Statement, StatementResult, StorageStats } from '../ports/storage.ts'
import type { OpenAccount } from './accounts.ts'

/** An event with DAG-CBOR-encoded parts. The writer encrypts them while the importer continues reading. */
export interface EncodedChange {
  type: EventType
  /** A part that is already a sealed chunk is stored as it is. */
  encoded: (Uint8Array | SealedChunk)[]
  prepared?: unknown
}

export interface CheckOptions {
  withSignatures?: boolean
  /** Rests between its steps. */
  slowly?: boolean
}

/** All operations that modify the store. Other threads call them through a proxy. */
export interface Writer {
  /** Opens an account for writing, or gives it newer data keys. */
  open(account: OpenAccount): Promise<void>
  /** Saves an account's key usage, and drops its keys and cached chain state. */
  forget(account: number, seals: Parameters<Writer['countSeals']>[0]): Promise<void>
  /** Appends events; see {@link createLog}. `root`: signed by the account's root key instead of this device. */
  append(
    account: number,
    changes: readonly (Change | EncodedChange)[],
    root?: { did: Did; key: KeyObject },
    queries?: readonly Query[],
  ): Promise<Appended[]>
  /** Validates and stores events from the account's other devices; see {@link createAccept}. */
  accept(account: number, events: readonly IncomingEvent[], origin: EventOrigin): Promise<Outcome[]>
  /** Re-signs events timestamped after `latest` and returns their count. Projections then need a rebuild. */
  redate(account: number, latest: number): Promise<number>
  /** Stores and applies missing chunks, and returns their count. See {@link refill}. */
  refill(account: number, chunks: readonly Uint8Array[]): Promise<number>
  /** Marks missing files as received and makes their content searchable. */
  arrived(account: number, blobs: readonly string[]): Promise<void>
  /** Runs statements in one transaction: operational rows that are no part of the log (sessions, imports, checkpoints). */
  write(queries: readonly Query[]): Promise<void>
  /** Runs statements atomically and returns their results. Concurrent calls share one commit. For queues and counters. */
  execute(statements: readonly Statement[]): Promise<StatementResult[]>
  /** Marks the projections of a new account as current. */
  begin(account: number): Promise<void>
  /** Reserves `count` local conversation ids and returns the first. */
  reserve(account: number, count: number): Promise<number>
  /** Names of all projections. */
  projections(): Promise<string[]>
  /** Runs the database integrity check and returns any problems. */
  check(): Promise<string[]>
  /** Compares these tables with their indexes. Error: `storage-corrupt`. */
  checkIndexes(tables: readonly string[]): Promise<void>
  /** Rewrites the store without its damaged pages. Then `inspect` each account. */
  salvage(): Promise<void>
  /** Lists the damage in an account's log and tables. */
  inspect(account: number, options: CheckOptions): Promise<void>
  /** Marks damaged projections as outdated, unless a rebuild would leave less readable. Returns whether it did. */
  planRebuild(account: number): Promise<boolean>
  /** Replaces a damaged event. Ignores an envelope that does not belong there. */
  restoreEvent(account: number, position: number, envelope: Uint8Array): Promise<void>
  /** Continues without the parts that are listed as damaged. */
  acceptDamage(account: number): Promise<void>
  /** Projections that must be rebuilt before an account can be served. */
  outdated(account: number): Promise<string[]>
  /** Rebuilds a projection from the log. */
  rebuild(account: number, projection: string, again: boolean): Promise<void>
  /** Reindexes some conversations that an older version indexed. Returns false if there are none. */
  reindexSearch(account: number): Promise<boolean>
  /** Runs one search index merge step. Returns false if none is needed. */
  mergeSearch(account: number, purge: boolean, index?: 'posts'): Promise<boolean>
  changePostIndex(account: number, change: PostIndexChange): Promise<void>
  facts(): Promise<StorageStats>
  shrink(): Promise<void>
  copyTo(path: string): Promise<void>
  /** Adds this thread's encryption counts and `others` to the data keys' totals. */
  countSeals(others: readonly { account: number; kind: string; number: number; seals: number }[]): Promise<void>
  close(): Promise<void>
}
