/**
 * An account's keychain entry, small enough for every keychain backend.
 * Invariant: it holds the recovery phrase only until the user confirms it, and is never included in backups.
 */
import { decode, encode } from '@ipld/dag-cbor'
import { z } from 'zod'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'

const seed = z.custom<Uint8Array>((value) => value instanceof Uint8Array && value.length === 32, '32 bytes')
const schema = z.object({
  v: z.literal(1),
  /** Wraps the data keys. */
  kek: seed,
  /** The root key's Ed25519 seed. Absent if the root key is kept offline. */
  root: seed.optional(),
  /** Ed25519 and X25519 seeds of this node's device of the account. */
  device: seed,
  encryption: seed,
  /** SHA-256 of the successor public key, as committed in the genesis event. */
  successor: seed,
  phrase: z.string().optional(),
  /** A DAG-CBOR grant from another device, kept until this device writes its first event. */
  grant: z.custom<Uint8Array>((value) => value instanceof Uint8Array, 'bytes').optional(),
})
export type KeyBundle = z.infer<typeof schema>

/** Entries are named by device, so two stores of one account on the same machine have separate keys. */
export const keychainEntryName = (device: Did): string => `device:${device}`
export const encodeBundle = (bundle: KeyBundle): Uint8Array => encode(bundle)
/** Error: `keychain-corrupt`. */
export function decodeBundle(bytes: Uint8Array): KeyBundle {
  try {
    return schema.parse(decode(bytes))
  } catch (cause) {
    throw new VivimError('keychain-corrupt', 'The account’s entry cannot be read.', { cause })
  }
}
