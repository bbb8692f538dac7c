/** An encrypted gossip topic. Its name and its key both derive from a secret, so outsiders learn neither purpose nor content. */
import { createHmac, createSecretKey } from 'node:crypto'
import { AesSealer } from '../../crypto/seal.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { Peer } from '../../ports/p2p.ts'

export interface Topic {
  publish(message: Uint8Array): Promise<void>
  leave(): void
}

const derive = (secret: Uint8Array, purpose: string): Buffer =>
  createHmac('sha256', secret).update(`vivim/v1/${purpose}`).digest()
export const topicName = (secret: Uint8Array): string => derive(secret, 'topic-name').toString('base64url')

/** A message that does not decrypt is dropped and not forwarded. `onJoin` is unauthenticated: anyone can subscribe to a name. */
export function joinTopic(
  peer: Peer,
  secret: Uint8Array,
  random: RandomBytes,
  onMessage: (message: Uint8Array) => void,
  onJoin: () => void = () => {},
): Topic {
  const name = topicName(secret)
  const sealer = AesSealer.from({ current: 0, keys: new Map([[0, createSecretKey(derive(secret, 'topic-key'))]]) }, random)
  const accept = (data: Uint8Array): boolean => {
    try {
      onMessage(sealer.open(name, data))
      return true
    } catch {
      return false
    }
  }
  return {
    leave: peer.gossip.subscribe(name, accept, onJoin),
    publish: (message) => peer.gossip.publish(name, sealer.seal(name, message)),
  }
}
