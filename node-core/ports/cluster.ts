/** Coordination between the processes of a cluster. Adapter: `adapters/storage-postgres/leases.ts`. Error: `unavailable`. */
import { VivimError } from '../contract/errors.ts'
import type { Did } from '../contract/ids.ts'

/** One process holds an account at a time, and only its writes to that account are accepted. */
export interface Leases extends AsyncDisposable {
  /** Registers this process, holding nothing. `address` is its internal port, or null while it is not listening. */
  join(address: string | null): Promise<void>
  /** Extends all leases of this process. Returns false if it was evicted and has lost them. */
  renew(address: string | null): Promise<boolean>
  /** Gives up all leases, and marks their accounts for another process to open. */
  leave(): Promise<void>
  /** Does the same for every process that has stopped renewing. */
  evictExpired(): Promise<void>
  /** Takes an account's lease if it is free or expired. Otherwise returns the holder. */
  acquire(account: number): Promise<'held' | { address: string | null }>
  /** Takes the lease of an unused account number, `least` or higher. */
  acquireNew(least: number): Promise<number>
  release(account: number): Promise<void>
  /** Gives up a lease, and marks its account for any process to open. */
  abandon(account: number): Promise<void>
  /** Runs `work` in one process at a time. */
  exclusively<T>(work: () => Promise<T>): Promise<T>
}

/** The milliseconds left of this process's lease of an account. Error: `unavailable` if it has expired or is another's. */
export type LeaseCheck = (account: Did) => Promise<number>

/** Thrown on opening an account that another process holds. */
export class HeldElsewhere extends VivimError {
  readonly address: string | null
  constructor(address: string | null) {
    super('unavailable', 'Another process serves this account.')
    this.address = address
  }
}

/** One of the servers over which Citus spreads the accounts. */
export interface DatabaseWorker {
  readonly address: string
  /** Null if it does not answer. */
  readonly bytes: number | null
  readonly shards: number
  readonly accounts: number
}

/** Thrown for an account whose worker does not answer. */
export class WorkerAway extends VivimError {
  constructor(cause?: unknown) {
    super('unavailable', 'The database server that stores this account cannot be reached. Try again later.', { cause })
  }
}
