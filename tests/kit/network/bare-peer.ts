/** The product's libp2p peer on loopback, without a node around it. */
import { generateKeyPairSync } from 'node:crypto'
import { startPeer } from '../../../node-core/adapters/libp2p/peer.ts'
import type { Peer, PeerOptions, PeerTarget } from '../../../node-core/ports/p2p.ts'

export const LOOPBACK = '/ip4/127.0.0.1/tcp/0'
export type BarePeer = Peer & AsyncDisposable & { readonly target: PeerTarget }

/** By default it accepts every DHT record, so that a test can offer bad ones to others. */
export async function barePeer(options: Partial<PeerOptions> = {}): Promise<BarePeer> {
  const peer = await startPeer({
    key: generateKeyPairSync('ed25519').privateKey,
    listen: [LOOPBACK],
    records: { check() {}, compare: () => 0 },
    ...options,
  })
  return { ...peer, target: { id: peer.id, addresses: peer.addresses() }, [Symbol.asyncDispose]: peer.stop }
}
