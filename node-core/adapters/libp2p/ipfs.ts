/** Membership of the IPFS DHT, as a client that only looks for relays and for contacts' addresses. */
import { hash } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { type PeerDiscovery, peerDiscoverySymbol } from '@libp2p/interface'
import { type KadDHT, type KadDHTComponents, kadDHT } from '@libp2p/kad-dht'
import { LRUCache } from 'lru-cache'
import { backoff } from '../../contract/backoff.ts'
import { targetOf } from '../../contract/multiaddr.ts'
import type { PeerTarget } from '../../ports/p2p.ts'
import { localNetworks } from '../upnp/gateway.ts'

export const IPFS_DHT = '/ipfs/kad/1.0.0'
/** With fewer servers connected, the entry points are dialled. */
const ENOUGH_SERVERS = 4
/** How many entry points besides the bootstrap peers one attempt dials. */
const OTHERS_PER_ATTEMPT = 12
const RETRY_DELAYS = { first: 2000, most: 300_000 }
const TICK_MS = 2000
const REPEAT_MS = 60_000
const LONGEST_TIMER_MS = 2 ** 31 - 1

/** The answers of one walk name the same servers hundreds of times, and libp2p would rewrite a server's record each time. */
export function dropRepeatedPeers(discovery: PeerDiscovery): void {
  const seen = new LRUCache<string, true>({ max: 1024, ttl: REPEAT_MS })
  discovery.addEventListener('peer', (event) => {
    const { id, multiaddrs } = event.detail
    const key = hash('sha256', Buffer.concat([id.toMultihash(), ...multiaddrs].map(({ bytes }) => bytes)))
    if (seen.has(key)) event.stopImmediatePropagation()
    else seen.set(key, true)
  })
}

export function ipfsService(components: KadDHTComponents): KadDHT {
  const dht = kadDHT({
    protocol: IPFS_DHT,
    clientMode: true,
    datastorePrefix: '/ipfs',
    // The defaults ask up to 100 servers at once.
    alpha: 6,
    disjointPaths: 3,
    // `keepPublicRelays` looks for the nearest servers. kad-dht's own query for them is cut off after 20 events.
    querySelfInterval: LONGEST_TIMER_MS,
    // kad-dht dials every server that an answer mentions, unless it has no address. Those that a query needs are still dialled.
    peerInfoMapper: (peer) =>
      components.connectionManager.getConnections(peer.id).length > 0 ? peer : { ...peer, multiaddrs: [] },
  })(components)
  dropRepeatedPeers(Reflect.get(dht, peerDiscoverySymbol))
  return dht
}

interface Deps {
  readonly bootstrap: readonly string[]
  /** Servers that worked before, and contacts' relays. Each address ends in a peer id. */
  others(): string[]
  connect(target: PeerTarget): Promise<unknown>
  countServers(): number
  /** Called after each attempt, with whether any entry point answered. */
  onAttempt(answered: boolean): void
  readonly stopped: AbortSignal
}

/** Keeps the peer connected to the IPFS network until `stopped` aborts. */
export async function stayInIpfs({ bootstrap, others, connect, countServers, onAttempt, stopped }: Deps): Promise<void> {
  let failures = 0
  let nextAttempt = 0
  let nextOther = 0
  let before = { networks: '', connected: false, hasOthers: false }
  while (!stopped.aborted) {
    const [servers, candidates] = [countServers(), others()]
    const now = { networks: localNetworks().join(), connected: servers > 0, hasOthers: candidates.length > 0 }
    const hasChanged =
      now.networks !== before.networks || (before.connected && !now.connected) || (now.hasOthers && !before.hasOthers)
    if (hasChanged || servers >= ENOUGH_SERVERS) [failures, nextAttempt] = [0, 0]
    before = now
    if (servers < ENOUGH_SERVERS && performance.now() >= nextAttempt) {
      const start = nextOther % Math.max(1, candidates.length)
      const chosen = [...candidates.slice(start), ...candidates.slice(0, start)].slice(0, OTHERS_PER_ATTEMPT)
      nextOther = start + chosen.length
      const byPeer = Map.groupBy([...bootstrap, ...chosen], (address) => targetOf(address).id)
      const results = await Promise.allSettled([...byPeer].map(([id, addresses]) => connect({ id, addresses })))
      onAttempt(results.some(({ status }) => status === 'fulfilled'))
      nextAttempt = performance.now() + backoff(RETRY_DELAYS, ++failures)
    }
    await delay(TICK_MS, undefined, { ref: false })
  }
}
