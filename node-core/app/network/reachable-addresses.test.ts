import { expect, it } from 'vitest'
import { adaptersOf } from './adapters.ts'
import { isReplaced, reachableAddresses } from './reachable-addresses.ts'

const own = 'http://127.0.0.1:4747'
const root = { bytes: new Uint8Array(0), fingerprint: 'AA' }
/** The names in the certificate from the node's own authority. */
const names = ['localhost', 'shelf.local', '127.0.0.1', 'fd00::1', '10.0.0.5', '192.168.1.5']
const local = { root, names }
const at = (
  config: { host: string; publicUrl?: string },
  tls?: { root?: typeof root; names: string[] },
  url: string | null = own,
) => reachableAddresses({ publicUrl: undefined, ...config }, url, tls)

it('lists the node’s public and LAN URLs for pairing a phone, plus the download page for the node’s root certificate', () => {
  const lan = ['https://10.0.0.5:4747', 'https://192.168.1.5:4747', 'https://shelf.local:4747']
  const certificate = { page: 'http://10.0.0.5:4747', fingerprint: 'AA' }
  expect(at({ host: '0.0.0.0' }, local)).toEqual({ addresses: lan, certificate })
  const publicUrl = 'https://vivim.example.org'
  expect(at({ host: '0.0.0.0', publicUrl }, local)).toEqual({ addresses: [publicUrl, ...lan], certificate })
  expect(at({ host: '127.0.0.1', publicUrl })).toEqual({ addresses: [publicUrl], certificate: null })
})

it('builds the node’s pairing URLs from the host names in a user-supplied TLS certificate, skipping wildcards', () => {
  const given = { names: ['192.168.1.5', 'vivim.example.org', '*.example.org'] }
  const addresses = ['https://vivim.example.org:4747', 'https://192.168.1.5:4747']
  expect(at({ host: '0.0.0.0' }, given)).toEqual({ addresses, certificate: null })
  expect(at({ host: '192.168.1.6' }, given, 'https://192.168.1.6:4747').addresses).toEqual(['https://vivim.example.org:4747'])
  const publicUrl = 'https://vivim.example.org'
  expect(at({ host: '0.0.0.0', publicUrl }, given).addresses).toEqual([publicUrl, 'https://192.168.1.5:4747'])
})

it('lists no LAN URL for pairing a phone when the node listens on loopback only or has no usable TLS certificate', () => {
  const alone = { addresses: [own], certificate: null }
  expect(at({ host: '127.0.0.1' })).toEqual(alone)
  expect(at({ host: '0.0.0.0' })).toEqual(alone)
  expect(at({ host: '127.0.0.1' }, local)).toEqual(alone)
  expect(at({ host: '0.0.0.0' }, { names: ['*.example.org'] })).toEqual(alone)
  const given = 'https://192.168.1.5:4747'
  expect(at({ host: '192.168.1.5' }, { names: [] }, given)).toEqual({ addresses: [given], certificate: null })
  expect(at({ host: '0.0.0.0' }, local, null)).toEqual({ addresses: [], certificate: null })
})

it.for([
  ['NordLynx', '10.5.0.2', '00:00:00:00:00:00'],
  ['vEthernet (WSL)', '172.30.16.1', '00:15:5d:01:02:03'],
  ['Ethernet 2', '192.168.56.1', '0a:00:27:00:00:05'],
  ['utun4', '10.8.0.6', '00:00:00:00:00:00'],
  ['docker0', '172.17.0.1', '6e:11:22:33:44:55'],
] as const)('offers the Wi-Fi address before that of the adapter %s', ([adapter, address, mac]) => {
  const adapters = adaptersOf({ [adapter]: [{ address, mac }], WLAN: [{ address: '192.168.1.5', mac: 'a4:c3:f0:11:22:33' }] })
  const config = { host: '0.0.0.0', publicUrl: undefined }
  expect(reachableAddresses(config, own, { root, names: [address, '192.168.1.5'] }, undefined, adapters)).toEqual({
    addresses: ['https://192.168.1.5:4747', `https://${address}:4747`],
    adapters: [
      { address: 'https://192.168.1.5:4747', adapter: 'WLAN' },
      { address: `https://${address}:4747`, adapter },
    ],
    certificate: { page: 'http://192.168.1.5:4747', fingerprint: 'AA' },
  })
})

it.each([
  ['has another address in that network', ['https://192.168.1.6:4747', 'https://shelf.local:4747'], true],
  ['has that address beside another', ['https://192.168.1.6:4747', 'https://192.168.1.5:4747'], false],
  ['is in another network', ['https://192.168.10.5:4747'], false],
  ['is in no network', [own], false],
])('tells whether a phone’s address was replaced when the node %s', (_, urls, expected) => {
  expect(isReplaced('192.168.1.5', urls)).toBe(expected)
})
