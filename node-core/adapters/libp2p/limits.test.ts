import { generateKeyPair } from '@libp2p/crypto/keys'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { Key } from 'interface-datastore'
import { createLibp2p } from 'libp2p'
import { describe, expect, it } from 'vitest'
import { createAddressPolicy } from './address-policy.ts'
import { BoundedDatastore } from './datastore.ts'

describe('the peer dialling policy', () => {
  const machine = {
    subnets: () => ['192.168.1.5/24', '169.254.3.3/16', 'fe80::5/64'],
    lookup: async () => ['10.0.0.1', '127.0.0.1', '11.0.0.1'],
  }
  const internet = createAddressPolicy({ listen: [], internet: true, trusted: ['/ip4/10.0.0.9/tcp/4748/p2p/x'] }, machine)
  const lan = createAddressPolicy({ listen: [] }, machine)

  it.each([
    '/ip4/127.0.0.1',
    '/ip4/0.0.0.0',
    '/ip4/10.0.0.9',
    '/ip4/169.254.1.1',
    '/ip6/::1',
    '/ip6/::ffff:7f00:1',
    '/ip6/fe80::1',
    '/dnsaddr/example.org',
    '/unix/socket',
  ])('refuses to dial the non-public or unverifiable address %s when an untrusted peer supplied it', async (host) =>
    expect(await internet.pin(`${host}/tcp/80`)).toEqual([]),
  )

  it.each(['/ip4/11.0.0.1/tcp/1', '/ip4/192.168.1.9/tcp/1', '/ip4/10.0.0.9/tcp/4748'])(
    'allows dialling the address %s, which is public, on the local subnet or configured as trusted',
    (address) => {
      expect(internet.mayDial(address)).toBe(true)
    },
  )

  it('replaces an untrusted host name with only the public IP addresses that the name resolves to', async () => {
    expect(internet.mayDial('/dns/example.org/tcp/1')).toBe(false)
    expect(await internet.pin('/dns/example.org/tcp/1')).toEqual(['/ip4/11.0.0.1/tcp/1'])
  })

  it('refuses to dial a webrtc-direct address unless that address is configured as trusted', () => {
    const address = '/ip4/192.168.1.9/udp/1/webrtc-direct/certhash/x'
    expect(internet.mayDial(address)).toBe(false)
    expect(createAddressPolicy({ listen: [], trusted: [address] }, machine).mayDial(address)).toBe(true)
  })

  it('refuses local subnet addresses when subnet dialling is off, except those found by local peer discovery', async () => {
    const hosting = createAddressPolicy({ listen: [], internet: true, dialsSubnets: () => false }, machine)
    const addresses = ['/ip4/192.168.1.9/tcp/22', '/ip4/192.168.1.9/tcp/1', '/ip4/11.0.0.1/tcp/1']
    expect(addresses.map(hosting.mayDial)).toEqual([false, false, true])
    hosting.addNeighbour('/ip4/192.168.1.9/tcp/1')
    expect(addresses.map(hosting.mayDial)).toEqual([false, true, true])
  })

  it('allows only local network connections, incoming and outgoing, in LAN mode', () => {
    const addresses = ['/ip4/192.168.1.9/tcp/1', '/ip4/11.0.0.1/tcp/1', '/ip4/192.168.2.9/tcp/1']
    expect(addresses.map(lan.mayDial)).toEqual([true, false, false])
    expect(addresses.map(lan.mayAccept)).toEqual([true, false, false])
  })
})

const privateKey = await generateKeyPair('Ed25519')
const own = peerIdFromPrivateKey(privateKey)

it('keeps the peer’s own record, with its protocols, however many others are stored', async () => {
  const datastore = new BoundedDatastore(own)
  const peer = await createLibp2p({ privateKey, datastore, start: false })
  await peer.handle('/example/1.0.0', () => {})
  for (let index = 0; index < 2000; index++) await datastore.put(new Key(`/peers/${index}`), new Uint8Array(8192))
  expect((await peer.peerStore.get(own)).protocols).toEqual(['/example/1.0.0'])
})

it('evicts peer records when the datastore exceeds its size limit, but not the newest peer record or any DHT record', async () => {
  const store = new BoundedDatastore(own)
  await store.put(new Key('/dht/record/a'), new Uint8Array(1))
  const keys = Array.from({ length: 2000 }, (_, index) => new Key(`/peers/${index}`))
  for (const key of keys) await store.put(key, new Uint8Array(8192))
  const kept = await Promise.all(keys.map((key) => store.has(key)))
  expect(kept.filter(Boolean).length).toBeLessThan(1024)
  expect(kept.at(-1)).toBe(true)
  expect(await store.has(new Key('/dht/record/a'))).toBe(true)
})
