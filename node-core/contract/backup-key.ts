/** The key that opens an account's backups. A page derives it itself, so that the recovery phrase goes nowhere. Pure. */
import { hkdf } from '@noble/hashes/hkdf.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { mnemonicToSeedSync } from '@scure/bip39'

/** The seed `recovery` of `crypto/phrase.ts`, from which the root key cannot be derived. `phrase` is normalized. */
export const backupKeyOf = (phrase: string): Uint8Array =>
  hkdf(sha256, mnemonicToSeedSync(phrase), undefined, new TextEncoder().encode('vivim/v1/recovery/0'), 32)
