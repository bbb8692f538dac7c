import { generateKeyPair } from '@libp2p/crypto/keys'
import { type Connection, type PeerDiscoveryEvents, TypedEventEmitter } from '@libp2p/interface'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { multiaddr } from '@multiformats/multiaddr'
import { expect, it } from 'vitest'
import { createAddressPolicy } from './address-policy.ts'
import { dialNeighbours } from './neighbours.ts'

const LOCAL = '/ip4/192.168.1.200/tcp/1'
const REMOTE = '/ip4/11.0.0.200/tcp/1'

/** The addresses that are dialled when mDNS reports `announced`, while the peer has connections to `connected`. */
async function dialledFor(announced: string[], connected: string[]): Promise<string[]> {
  const machine = { subnets: () => ['192.168.1.2/24'], lookup: async () => [] }
  const policy = createAddressPolicy({ listen: [], internet: true, dialsSubnets: () => false }, machine)
  const getConnections = () => connected.map((address) => ({ remoteAddr: multiaddr(address) }) as Connection)
  const mdns = new TypedEventEmitter<PeerDiscoveryEvents>()
  const dialled: string[] = []
  dialNeighbours(mdns, { getConnections }, policy, async ({ addresses = [] }) =>
    dialled.push(...addresses.filter(policy.mayDial)),
  )
  const id = peerIdFromPrivateKey(await generateKeyPair('Ed25519'))
  mdns.safeDispatchEvent('peer', { detail: { id, multiaddrs: announced.map((address) => multiaddr(address)) } })
  return dialled
}
const hosts = (network: string, length: number): string[] => Array.from({ length }, (_, n) => `/ip4/${network}.${n + 3}/tcp/1`)

it('dials a peer on the local network while 150 peers on the internet are connected', async () => {
  expect(await dialledFor([LOCAL], hosts('11.0.0', 150))).toEqual([LOCAL])
})

it('stops dialling once 64 peers on the local network are connected', async () => {
  expect(await dialledFor([LOCAL], hosts('192.168.1', 63))).toEqual([LOCAL])
  expect(await dialledFor([LOCAL], hosts('192.168.1', 64))).toEqual([])
})

it('ignores announced addresses outside the local network', async () => {
  expect(await dialledFor([REMOTE, LOCAL], [])).toEqual([LOCAL])
})
