/** Converts between a node's did:key and its libp2p peer id. Both encode the same Ed25519 public key. */
import { base58 } from '@scure/base'
import type { Did } from '../contract/ids.ts'
import { didOf, publicKeyOf } from './ed25519.ts'

/** An identity multihash of a protobuf-encoded Ed25519 key. */
const PREFIX = Buffer.from('002408011220', 'hex')

export const peerIdOf = (instance: Did): string => base58.encode(Buffer.concat([PREFIX, publicKeyOf(instance)]))

/** Undefined for a peer with another kind of key. */
export function instanceOfPeer(id: string): Did | undefined {
  const bytes = base58.decode(id)
  const isEd25519 = bytes.length === PREFIX.length + 32 && PREFIX.equals(bytes.subarray(0, PREFIX.length))
  return isEd25519 ? didOf(bytes.slice(PREFIX.length)) : undefined
}
