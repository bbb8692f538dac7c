/** The node key, which defines the instance DID and signs tokens and handshakes. Separate from account and device keys. */
import { createPublicKey } from 'node:crypto'
import type { Did } from '../../contract/ids.ts'
import { didOf, privateKeyOf } from '../../crypto/ed25519.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { Keychain } from '../../ports/keychain.ts'
import type { NodeKey } from './index.ts'

/**
 * Loads or creates the node key. `owner`, the first account's device, names the entry because stores can share a keychain.
 * The key encrypts nothing, so replacing it ends sessions but loses no data.
 */
export async function openNodeKey(keychain: Keychain, owner: Did, random: RandomBytes): Promise<NodeKey> {
  const entry = `node:${owner}`
  let seed = await keychain.get(entry)
  if (seed?.length !== 32) {
    seed = random(32)
    await keychain.set(entry, seed)
  }
  const privateKey = privateKeyOf(seed)
  return { did: didOf(privateKey), privateKey, publicKey: createPublicKey(privateKey) }
}
