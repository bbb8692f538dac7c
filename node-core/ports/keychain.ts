/**
 * Persistent storage for the secrets that unlock a store. Acceptance suite: `tests/acceptance/keychain.ts`.
 * Errors: `keychain-unavailable` (no backend, locked), `keychain-wrong-passphrase`, `keychain-corrupt`.
 * Invariant: `get` returns undefined only if the backend confirms that the entry is absent; otherwise it throws. Undefined
 * alone never justifies generating a new key for an existing store.
 */
export interface Keychain {
  /** Display name: `Secret Service`, `macOS Keychain`, `Windows Credential Manager` or `passphrase file`. */
  readonly name: string
  get(entry: string): Promise<Uint8Array | undefined>
  /** Durable when it resolves. At most 2 KiB: the smallest limit among the backends. */
  set(entry: string, secret: Uint8Array): Promise<void>
  delete(entry: string): Promise<void>
}

/** The system's keychain, or a key file that a passphrase opens. */
export type KeyBackend = 'os' | 'file'

/** A keychain that can switch backends while the node runs. */
export interface MovableKeychain extends Keychain {
  readonly place: KeyBackend
  /** Zeroes both arguments. Errors: `keychain-wrong-passphrase`; `keychain-unavailable` if no key file is in use. */
  changePassphrase(current: Uint8Array, next: Uint8Array): Promise<void>
  /** Errors: `keychain-wrong-passphrase`; `keychain-unavailable` if no key file is in use. */
  checkPassphrase(passphrase: Uint8Array): Promise<void>
  /**
   * Copies all entries to the new backend, verifies them, switches over, then deletes the originals. Safe to interrupt.
   * @param entries every possible entry name, because the system keychain cannot list them
   * @param passphrase the passphrase of the key file being created or left; zeroed after use
   */
  moveTo(place: KeyBackend, entries: readonly string[], passphrase: Uint8Array): Promise<void>
}
