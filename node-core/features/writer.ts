/** The interface to the writer thread, which holds the only read-write database connection. */
import type { KeyObject } from 'node:crypto'
import type { EventType } from '../contract/events.ts'
import type { Did } from '../contract/ids.ts'
import type { EventOrigin, Outcome } from '../log/accept.ts'
import type { Incoming } from '../log/accept-check.ts'
import type { Appended, Change } from '../log/append.ts'
import type { Query, StorageFacts } from '../ports/storage.ts'
import type { OpenAccount } from './identity/index.ts'

/** An event whose parts are encoded (DAG-CBOR of each value) but not sealed yet: that is done here while the importer reads on. */
export interface EncodedChange {
  type: EventType
  encoded: Uint8Array[]
  prepared?: unknown
}

/** Everything that changes the store. Other threads hold a connected twin of this. */
export interface Writer {
  /** Opens an account for writing, or gives it newer data keys. */
  open(account: OpenAccount): Promise<void>
  /** Appends events; see {@link createLog}. `root`: signed by the account's root key instead of this device. */
  append(account: number, changes: readonly (Change | EncodedChange)[], root?: { did: Did; key: KeyObject }): Promise<Appended[]>
  /** Takes in events that other devices of the account's owner signed; see {@link createAccept}. */
  accept(account: number, events: readonly Incoming[], makers: EventOrigin): Promise<Outcome[]>
  /** Says anew what is dated later than `latest`; answers how many events there were. Projections are outdated then. See {@link createLog}. */
  redate(account: number, latest: number): Promise<number>
  /** Stores parts whose bytes were awaited, and applies them; answers how many were. See {@link refill}. */
  refill(account: number, chunks: readonly Uint8Array[]): Promise<number>
  /** Files are here that were awaited: what stands in them is found from now on. */
  arrived(account: number, blobs: readonly string[]): Promise<void>
  /** Runs statements in one transaction: operational rows that are no part of the log (sessions, imports, checkpoints). */
  write(queries: readonly Query[]): Promise<void>
  /** Marks the projections of a new account as current. */
  begin(account: number): Promise<void>
  /** The first of `count` local numbers for new conversations. */
  reserve(account: number, count: number): Promise<number>
  /** Names of all projections. */
  projections(): Promise<string[]>
  /** Every damage that the engine finds in the store. */
  check(): Promise<string[]>
  /** Projections that must be rebuilt before an account can be served. */
  outdated(account: number): Promise<string[]>
  /** Makes a projection anew from the log. */
  rebuild(account: number, projection: string, again: boolean): Promise<void>
  /** One step of tidying the search index; false when there is nothing to do. */
  mergeSearch(account: number, purge: boolean): Promise<boolean>
  facts(): Promise<StorageFacts>
  shrink(): Promise<void>
  copyTo(path: string): Promise<void>
  /** Adds the seals made by this thread and `others` to the data keys' counts. */
  countSeals(others: readonly { account: number; kind: string; number: number; seals: number }[]): Promise<void>
  close(): Promise<void>
}
