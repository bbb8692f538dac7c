/** What features know of accounts. */
import type { KeyObject } from 'node:crypto'
import type { Did } from '../contract/ids.ts'
import type { SealerKeys } from '../crypto/seal.ts'

/**
 * An account's keys. They may be passed between threads. Only those of `app/workers/import-keys.ts` leave the process: to its own
 * import process, over their private channel, and never in arguments, the environment or a file.
 */
export interface OpenAccount {
  readonly id: number
  readonly did: Did
  readonly device: Did
  readonly deviceKey: KeyObject
  readonly store: SealerKeys
  readonly search: SealerKeys
  readonly blobs: SealerKeys
  /** The key for hashing names. */
  readonly names: KeyObject
}

/** The life cycle of a store's accounts. Implementation: `app/storage/accounts.ts`. */
export interface AccountHost {
  /** The store's first account, which is the operator's. */
  readonly first: Did
  /** Creates an account, from `phrase` if given, and opens it here. Errors: `phrase-invalid`, `already-there`. */
  create(phrase?: string): Promise<OpenAccount>
  /** Opens a stored account if it is not open. Errors: `not-found`; `unavailable` if another process holds it. */
  open(did: Did): Promise<OpenAccount>
  /** Whether the account is stored but its keys are missing, as after a restore. */
  isLocked(did: Did): boolean
  /** Opens the phrase's account, and first recovers its keys if it is locked. Errors: `phrase-invalid`, and those of `open`. */
  unlock(phrase: string, keepChanges?: boolean): Promise<OpenAccount>
  /** Stops the account's background work, ends its streams, and drops its keys and caches. Idempotent. */
  close(did: Did): Promise<void>
  /** Deletes the account's rows, blobs and keys. Errors: those of `open`; `conflict` for the store's first account. */
  remove(did: Did): Promise<void>
  /** A one-time sign-in link (path and fragment) with every capability, for an open account. */
  link(did: Did): Promise<string>
  /** In a cluster, the account that has the share with this id. */
  ownerOf(id: string): Promise<Did | undefined>
  /**
   * Defines work on another account than the caller's. The returned function opens that account, or in a cluster runs the
   * work in the process that holds it. Input and output must be JSON values.
   */
  task<Input, Output>(
    name: string,
    run: (account: OpenAccount, input: Input) => Promise<Output>,
  ): (did: Did, input: Input) => Promise<Output>
}
