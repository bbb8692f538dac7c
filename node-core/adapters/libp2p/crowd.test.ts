/** How the peer behaves among many others. `tests/network/peers/peer-crowd.test.ts` puts it in a whole network. */
import { generateKeyPairSync } from 'node:crypto'
import { generateKeyPair } from '@libp2p/crypto/keys'
import { identify } from '@libp2p/identify'
import { type PeerDiscoveryEvents, TypedEventEmitter } from '@libp2p/interface'
import type { KadDHT } from '@libp2p/kad-dht'
import { noise } from '@libp2p/noise'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { tcp } from '@libp2p/tcp'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import { describe, expect, it, onTestFinished } from 'vitest'
import { barePeer, LOOPBACK } from '../../../tests/kit/network/bare-peer.ts'
import type { KnownPeers } from '../../ports/p2p.ts'
import { chooseAnnounced, relayOf } from './announce.ts'
import { dropRepeatedPeers } from './ipfs.ts'
import { createLookups } from './lookup.ts'
import { keepPublicRelays } from './public-relays.ts'
import type { Stack } from './stack.ts'

const eventually = <T>(read: () => T) => expect.poll(read, { timeout: 20_000 })
const newId = async (): Promise<string> => `${peerIdFromPrivateKey(await generateKeyPair('Ed25519'))}`

/** A peer that is no VIVIM node. With `ipfs`, it claims to serve the IPFS DHT. */
async function stranger(ipfs = false) {
  const peer = await createLibp2p({
    addresses: { listen: [LOOPBACK] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    services: { identify: identify() },
  })
  onTestFinished(() => peer.stop())
  if (ipfs) await peer.handle('/ipfs/kad/1.0.0', (stream) => stream.close())
  return Object.assign(peer, { address: `${peer.getMultiaddrs()[0]}` })
}

function memory(known?: KnownPeers) {
  return {
    load: async () => known,
    async save(next: KnownPeers) {
      known = next
    },
  }
}

describe('connections', () => {
  it('accepts and keeps friends when more strangers connect than the limit allows', async () => {
    await using peer = await barePeer({ maxConnections: 8 })
    await using early = await barePeer()
    await using late = await barePeer()
    peer.setFriends([early.target, late.target])
    await early.connect(peer.target)
    for (let count = 0; count < 10; count++) await (await stranger()).dial(multiaddr(peer.addresses()[0]))
    await late.connect(peer.target)
    await eventually(() => [early, late].map(({ id }) => peer.isConnected(id))).toEqual([true, true])
    expect(peer.connections().length).toBeLessThanOrEqual(6)
  })

  it('closes a stranger’s idle connection without pinging it, and pings a node’s', async () => {
    await using peer = await barePeer({ checkConnectionsMs: 200 })
    await using node = await barePeer()
    const other = await stranger()
    await node.connect(peer.target)
    await eventually(() => peer.connections()[0]?.latency).toBeTypeOf('number')
    await other.dial(multiaddr(peer.addresses()[0]))
    const pinged = new Set<string>()
    await eventually(() => {
      for (const { id, latency } of peer.connections()) if (latency !== null) pinged.add(id)
      return other.getPeers()
    }).toEqual([])
    expect([...pinged]).toEqual([node.id])
    expect(peer.connections().map(({ id }) => id)).toEqual([node.id])
  })

  it('keeps an idle connection to a nearby IPFS server that kad-dht has not tagged', async () => {
    const [server, other] = [await stranger(true), await stranger()]
    await using peer = await barePeer({ checkConnectionsMs: 200, ipfs: { bootstrap: [server.address] } })
    await new Promise((resolve) => peer.onConnect(resolve))
    const connections = server.getConnections().map(({ id }) => id)
    await other.dial(multiaddr(peer.addresses()[0]))
    await eventually(() => other.getPeers()).toEqual([])
    expect(server.getConnections().map(({ id }) => id)).toEqual(connections)
  })

  it('counts only VIVIM nodes as servers of its DHT', async () => {
    await using peer = await barePeer()
    await using node = await barePeer()
    await (await stranger(true)).dial(multiaddr(peer.addresses()[0]))
    await node.connect(peer.target)
    await eventually(() => peer.dht.servers()).toEqual([node.id])
  })
})

describe('entering the IPFS network', () => {
  it('returns to a server that it knew, after a restart with no bootstrap peer', async () => {
    const server = await stranger(true)
    const knownPeers = memory()
    const first = await barePeer({ ipfs: { bootstrap: [server.address] }, knownPeers })
    await new Promise((resolve) => first.onConnect(resolve))
    await first.stop()
    await using second = await barePeer({ ipfs: { bootstrap: [] }, knownPeers })
    await eventually(() => second.isConnected(`${server.peerId}`)).toBe(true)
  })

  it('reports that no entry point answers, until a friend’s relay does', async () => {
    const [gone, relay] = [await stranger(true), await stranger(true)]
    await gone.stop()
    await using peer = await barePeer({ ipfs: { bootstrap: [gone.address] } })
    await eventually(peer.isIpfsUnreachable).toBe(true)
    peer.setFriends([{ id: await newId(), addresses: [`${relay.address}/p2p-circuit`] }])
    await eventually(peer.isIpfsUnreachable).toBe(false)
    expect(peer.isConnected(`${relay.peerId}`)).toBe(true)
  })
})

it.each([
  { held: 2, walks: ['elsewhere', 'own id'] },
  { held: 3, walks: ['own id'] },
])('walks the DHT towards $walks while it holds $held relays', async ({ held, walks }) => {
  const peerId = peerIdFromPrivateKey(await generateKeyPair('Ed25519'))
  const walked: string[] = []
  function getClosestPeers(key: Uint8Array): never[] {
    walked.push(peerId.equals(key) ? 'own id' : 'elsewhere')
    return []
  }
  const stack = {
    peerId,
    addEventListener() {},
    getConnections: () => [],
    getPeers: () => [peerId],
    services: { ipfs: { getClosestPeers } },
  }
  const stopping = new AbortController()
  onTestFinished(() => stopping.abort())
  const holds = (slot: string): boolean => Number(slot.at(-1)) < held
  void keepPublicRelays(stack as unknown as Stack, {
    reserve: async () => {},
    holds,
    refreshNearest: async () => true,
    remembered: [],
    stopped: stopping.signal,
  })
  await eventually(() => walked).toEqual(walks)
})

it('passes on a discovered server once, and again when its addresses differ', async () => {
  const id = peerIdFromPrivateKey(await generateKeyPair('Ed25519'))
  const discovery = new TypedEventEmitter<PeerDiscoveryEvents>()
  dropRepeatedPeers(discovery)
  const passed: string[] = []
  discovery.addEventListener('peer', ({ detail }) => passed.push(detail.multiaddrs.join()))
  const addresses = ['/ip4/127.0.0.1/tcp/1', '/ip4/127.0.0.1/tcp/2']
  for (const address of [...addresses, ...addresses])
    discovery.safeDispatchEvent('peer', { detail: { id, multiaddrs: [multiaddr(address)] } })
  expect(passed).toEqual(addresses)
})

it('reaches a friend at the last working address after a restart', async () => {
  await using friend = await barePeer()
  const options = { knownPeers: memory(), key: generateKeyPairSync('ed25519').privateKey }
  const first = await barePeer(options)
  first.setFriends([friend.target])
  await first.connect(friend.target)
  await first.stop()
  await using second = await barePeer(options)
  await second.connect({ id: friend.id })
  expect(second.isConnected(friend.id)).toBe(true)
})

describe('announced addresses', () => {
  const hash = '/certhash/uEiDDq4_xNyDorZBH3TlGazyJdOWSwvo4PUo5YHFMrvDE8g'
  const sockets = [`udp/4001/webrtc-direct${hash}`, `udp/4001/quic-v1/webtransport${hash}${hash}`, 'udp/4001/quic-v1', 'tcp/4001']

  it('are one per IP version and browser transport for each relay, and fit DCUtR’s limit however many interfaces there are', async () => {
    const own = await newId()
    const relays = [await newId(), await newId(), await newId()]
    const relayed = relays.flatMap((relay) =>
      ['/ip4/10.0.0.1', '/ip6/3000::1', '/ip4/11.0.0.1'].flatMap((host) =>
        sockets.map((socket) => `${host}/${socket}/p2p/${relay}/p2p-circuit`),
      ),
    )
    const direct = Array.from({ length: 40 }, (_, index) => sockets.map((socket) => `/ip4/10.1.0.${index}/${socket}`)).flat()
    const all = [...direct, '/ip4/11.0.0.9/udp/1/quic-v1', ...relayed].map((one) => multiaddr(`${one}/p2p/${own}`))
    const chosen = chooseAnnounced(all)
    expect(chosen.reduce((sum, { bytes }) => sum + bytes.length + 4, 0)).toBeLessThan(3100)
    expect(chosen.map(String)).toContain(`/ip4/11.0.0.9/udp/1/quic-v1/p2p/${own}`)
    expect(chosen.map(String).filter(relayOf)).toEqual(
      relays.flatMap((relay) =>
        ['/ip6/3000::1/tcp/4001', ...[sockets[0], sockets[1], 'tcp/4001'].map((socket) => `/ip4/11.0.0.1/${socket}`)].map(
          (socket) => `${socket}/p2p/${relay}/p2p-circuit/p2p/${own}`,
        ),
      ),
    )
  })
})

describe('looking a peer up', () => {
  function setUp(answers: string[], online = true) {
    const state = { walks: 0, now: 0 }
    async function* findPeer() {
      state.walks++
      if (online) yield { name: 'PEER_RESPONSE' }
      for (const address of answers) yield { name: 'FINAL_PEER', peer: { multiaddrs: [address] } }
    }
    const dht = { findPeer } as unknown as KadDHT
    return { state, lookups: createLookups([{ dht, timeoutMs: 20_000 }], new AbortController().signal, () => state.now) }
  }
  const attempt = async ([address]: string[]) => (address === 'fresh' ? address : Promise.reject(new Error('stale')))

  it('tries a later answer when the first is stale', async () => {
    expect(await setUp(['stale', 'stale', 'fresh']).lookups.find({ id: await newId() }, attempt)).toBe('fresh')
  })

  it('walks the DHT 8 times in a day for an offline contact, and at once when a message waits', async () => {
    const { state, lookups } = setUp(['stale'])
    const id = await newId()
    for (; state.now < 86_400_000; state.now += 300_000) await lookups.find({ id, background: true }, attempt).catch(() => {})
    expect(state.walks).toBe(8)
    await expect(lookups.find({ id }, attempt)).rejects.toMatchObject({ code: 'peer-unreachable' })
    expect(state.walks).toBe(9)
  })

  it('runs four background lookups at a time', async () => {
    const { state, lookups } = setUp([])
    const ids = await Promise.all(Array.from({ length: 48 }, newId))
    await Promise.allSettled(ids.map((id) => lookups.find({ id, background: true }, attempt)))
    expect(state.walks).toBe(4)
  })

  it('does not back off when no server answered', async () => {
    const { state, lookups } = setUp([], false)
    const target = { id: await newId(), background: true }
    for (let count = 0; count < 3; count++) await lookups.find(target, attempt).catch(() => {})
    expect(state.walks).toBe(3)
  })
})
