/** Lists the keychain entries a store may have created, since system keychains cannot enumerate them. */
import type { Did } from '../../contract/ids.ts'

/** Entries per device: the account keys, the node key and the local CA. */
const kinds = ['device', 'node', 'tls'] as const

/** @param devices the store's local devices, one per account */
export const keychainEntries = (devices: readonly Did[]): string[] =>
  devices.flatMap((device) => kinds.map((kind) => `${kind}:${device}`))
