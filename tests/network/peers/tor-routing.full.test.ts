/** Which connections go through SOCKS, against a recording proxy on loopback. */
import type { AddressInfo } from 'node:net'
import fastify from 'fastify'
import { expect, it, vi } from 'vitest'
import { createProxies } from '../../../node-core/adapters/web/proxies.ts'
import { joinPeers } from '../../../node-core/app/network/join-peers.ts'
import { createOutbound } from '../../../node-core/app/network/outbound.ts'
import { syncPeers } from '../../../node-core/app/network/peer-sync.ts'
import { readConfig, type Settings } from '../../../node-core/config/config.ts'
import { toProblem, VivimError } from '../../../node-core/contract/errors.ts'
import type { Contact } from '../../../node-core/network/delivery/index.ts'
import { createTorRoute } from '../../../node-core/network/tunnel/tor-route.ts'
import { socksProxy } from '../../kit/network/socks.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'

const ONION = `${'a'.repeat(56)}.onion`
const { signal } = new AbortController()

/** Nothing here can reach the network: the resolver and the direct dialer only count their calls. */
function outboundWith(settings: Partial<Settings>) {
  const config = readConfig({ data: '/nonexistent', ...settings }, {})
  const direct = vi.fn(() => Promise.reject(new Error('direct')))
  const outbound = createOutbound(config, createProxies(config), () => null, {
    txt: direct,
    dial: direct,
    names: { addressesOf: direct },
  })
  const client = outbound.createClient(() => {})
  return { direct, outbound, get: (url: string) => client.request(url, { limit: 1000 }), [Symbol.dispose]: client.close }
}

it('fails a request to an onion or I2P host without any DNS lookup when Tor or I2P is not running', async () => {
  using web = outboundWith({})
  await expect(web.get(`http://${ONION}/`)).rejects.toThrow(/Tor is not running/)
  await expect(web.get('https://Mistyped.ONION./')).rejects.toThrow(/Tor is not running/)
  await expect(web.get(`http://${'a'.repeat(52)}.b32.i2p/`)).rejects.toThrow(/I2P is not running/)
  // Such a name does not authenticate its server.
  await expect(web.get('http://forum.i2p/')).rejects.toMatchObject({ code: 'bad-request' })
  expect(await web.outbound.txt(`_vivim_pds.${ONION}`)).toEqual([])
  expect(web.direct).not.toHaveBeenCalled()
})

it('passes host names to the Tor proxy unresolved in Tor-only mode, for delivery and for device sync', async () => {
  await using node = await socialNode({ settings: { publicUrl: `http://${ONION}` } })
  using tor = await socksProxy(Number(new URL(node.url).port))
  const settings = { torOnly: true, torSocks: tor.address }
  using web = outboundWith(settings)
  expect(await web.get(`http://${ONION}/healthz`)).toMatchObject({ status: 200 })
  await expect(web.get('https://social.test/')).rejects.toMatchObject({ code: 'peer-unreachable' })
  await expect(web.get('https://192.168.1.1/')).rejects.toMatchObject({ code: 'forbidden' })
  expect(web.direct).not.toHaveBeenCalled()

  const peers = syncPeers({ peer: () => Promise.reject(new Error('no peer')), current: () => undefined }, createProxies(settings))
  expect(await peers.at(`http://${ONION}`).post('/api/v1/auth/challenge', '{}', signal)).toHaveProperty('status')
  expect(await peers.at(node.url.replace('127.0.0.1', 'localhost')).post('/', '{}', signal)).toHaveProperty('status')
  expect(tor.connections.map(({ host }) => host)).toEqual([ONION, 'social.test', ONION, 'localhost'])

  const link = `p2p://12D3KooW${'A'.repeat(44)}`
  await using joining = joinPeers(link, settings)
  await expect(joining.authorityAt(link, signal)).rejects.toMatchObject({ code: 'network-off' })
})

it('uses separate SOCKS credentials for each anonymous request, so Tor uses separate circuits', async () => {
  const delivery = { allowsHost: () => true, publicUrl: () => `http://${ONION}` }
  let circuits = 0
  const recipient = createTorRoute({ delivery, hasTor: () => false, isolatedClient: () => expect.unreachable() })
  const received: string[] = []
  recipient.onRequest(async (message) => {
    if (received.push(message.toString()) > 1) throw new VivimError('proof-invalid')
  })
  await using app = fastify().setErrorHandler((error, _request, reply) => reply.code(400).send(toProblem(error)))
  await app.register(recipient.routes).listen({ host: '127.0.0.1', port: 0 })
  using tor = await socksProxy((app.server.address() as AddressInfo).port)
  using web = outboundWith({ torSocks: tor.address })
  const { proxies, isolatedClient } = web.outbound
  const sender = createTorRoute({
    delivery,
    hasTor: proxies.hasTor,
    isolatedClient: () => isolatedClient(`circuit ${circuits++}`),
  })
  const to = { urls: [`http://${ONION}`] } as unknown as Contact

  expect([sender.reaches(to), recipient.reaches(to)]).toEqual([true, false])
  await sender.send(to, Buffer.from('one'))
  await expect(sender.send(to, Buffer.from('two'))).rejects.toMatchObject({ code: 'proof-invalid' })
  expect(received).toEqual(['one', 'two'])
  expect(tor.connections.map(({ user }) => user)).toEqual(['circuit 0', 'circuit 1'])
})
