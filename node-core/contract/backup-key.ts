/** The key that opens an account's backups. A page derives it itself, so that the recovery phrase goes nowhere. Pure. */
import { hkdf } from '@noble/hashes/hkdf.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { mnemonicToSeedSync } from '@scure/bip39'

/** Derives the same `recovery` seed as `crypto/phrase.ts`. It does not reveal the root key. `phrase` must be normalized. */
export const backupKeyOf = (phrase: string): Uint8Array =>
  hkdf(sha256, mnemonicToSeedSync(phrase), undefined, new TextEncoder().encode('vivim/v1/recovery/0'), 32)
