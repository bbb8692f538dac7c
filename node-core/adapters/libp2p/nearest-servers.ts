/**
 * Keeps the peer connected to the IPFS servers nearest to its id, where a friend's lookup ends. A DHT walk asks 20 to 60
 * servers. The nearest ones all know each other, so a peer that is connected to them needs to ask only a few.
 */
import { hash } from 'node:crypto'
import type { Libp2p, PeerId, PeerInfo } from '@libp2p/interface'
import { type KadDHT, MessageType, type QueryEvent } from '@libp2p/kad-dht'
import { bestEffort } from './dht.ts'

export const NEAREST_SERVERS = 20
const SERVERS_ASKED = 3
/** With fewer of the named servers connected, those that were asked may be far from the peer's id. */
const ENOUGH_CONNECTED = 5
const TIMEOUT_MS = 10_000

/** kad-dht has no public method that asks a single server. */
interface Network {
  sendRequest(
    to: PeerId,
    message: { type: MessageType; key: Uint8Array },
    options: { signal: AbortSignal },
  ): AsyncIterable<QueryEvent>
}

const dhtKeyOf = (id: PeerId): bigint => BigInt(`0x${hash('sha256', id.toMultihash().bytes)}`)
export const dhtDistance = (a: PeerId, b: PeerId): number => Number(dhtKeyOf(a) ^ dhtKeyOf(b))

/**
 * Dials the servers that have joined near the peer's id. Returns false if a whole walk is needed instead.
 * @param connected the connected servers, nearest first
 */
export async function refreshNearestServers(stack: Libp2p<{ ipfs?: KadDHT }>, connected: readonly PeerId[]): Promise<boolean> {
  const { peerId, services } = stack
  if (!services.ipfs || connected.length < ENOUGH_CONNECTED) return false
  const network: Network = Reflect.get(services.ipfs, 'network')
  const request = { type: MessageType.FIND_NODE, key: peerId.toMultihash().bytes }
  const named = new Map<string, PeerInfo>()
  async function ask(server: PeerId): Promise<void> {
    for await (const event of bestEffort(network.sendRequest(server, request, { signal: AbortSignal.timeout(TIMEOUT_MS) })))
      if (event.name === 'PEER_RESPONSE')
        for (const peer of event.closer.filter(({ id }) => !id.equals(peerId)).slice(0, NEAREST_SERVERS))
          if (peer.multiaddrs.length > 0) named.set(`${peer.id}`, peer)
  }
  await Promise.all(connected.slice(0, SERVERS_ASKED).map(ask))

  const nearest = [...named.values()]
    .map(({ id }) => ({ id, distance: dhtDistance(id, peerId) }))
    .sort((a, b) => a.distance - b.distance)
    .slice(0, NEAREST_SERVERS)
  const missing = nearest.filter(({ id }) => stack.getConnections(id).length === 0)
  if (nearest.length - missing.length < ENOUGH_CONNECTED) return false
  // kad-dht has passed their addresses to the peer store.
  await Promise.allSettled(missing.map(({ id }) => stack.dial(id)))
  return true
}
