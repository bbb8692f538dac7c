/**
 * A keychain file that opens quickly, for machines that start a node dozens of times. The product's own Argon2id cost is
 * deliberately high, but it uses the parameters that a file names.
 */
import { randomBytes } from 'node:crypto'
import { openFileKeychain } from '../../../node-core/adapters/keychain-file/keychain.ts'
import { passphraseBytes } from '../../../node-core/crypto/passphrase.ts'
import type { Keychain } from '../../../node-core/ports/keychain.ts'

/** The passphrase of every test machine. The recorded stores in `tests/compat` depend on it. */
export const PASSPHRASE = 'correct horse battery staple\n'
const cost = { memory: 64, passes: 1, lanes: 1 }

export const openQuickKeychain = (directory: string, passphrase = PASSPHRASE): Promise<Keychain> =>
  openFileKeychain({ directory, passphrase: passphraseBytes(passphrase), random: randomBytes, cost })

/** Writes an empty `keychain.json` into a data folder that has none. */
export async function writeQuickKeychain(directory: string, passphrase: string): Promise<void> {
  const keychain = await openQuickKeychain(directory, passphrase)
  // It is written with its first entry.
  await keychain.set('none', Uint8Array.of(0))
  await keychain.delete('none')
}
