/**
 * Encryption at rest: AES-256-GCM under an account's data key. `place` (`table/key/column`) is the associated data, so
 * moving ciphertext to another row, column or account is detected.
 * Implementation: `crypto/seal.ts`. Error: `seal-broken`.
 */
export interface Sealer {
  /** `[key number, 4 bytes BE][nonce, 12][ciphertext][tag, 16]`: 32 bytes more than `plain`. */
  seal(place: string, plain: Uint8Array): Uint8Array
  open(place: string, sealed: Uint8Array): Uint8Array
}

/** A blind index value (HMAC-SHA256, first 16 bytes): searchable, but opaque without the key. */
export type KeyedHash = (kind: string, text: string | Uint8Array) => Uint8Array

/** The keys of an open account that features use. */
export interface AccountKeys {
  readonly sealer: Sealer
  readonly keyed: KeyedHash
}
/** Looks up keys by local account id. Error: `unavailable` if the account is not open. */
export type KeysOf = (account: number) => AccountKeys
