/** Tunnel rules on loopback. Scripts stand in for cloudflared and tailscale, and print what those programs document. */
import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { type IncomingMessage, request } from 'node:http'
import { type AddressInfo, connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { Duplex } from 'node:stream'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { connect as connectTls } from 'node:tls'
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import WebSocket from 'ws'
import { splice } from '../../../node-core/adapters/tunnel/splice.ts'
import { callRpc, readFrame } from '../../../node-core/network/p2p/index.ts'
import { claimIngress, INGRESS_PROTOCOL, ingressHeader } from '../../../node-core/network/relay/index.ts'
import { barePeer } from '../../kit/network/bare-peer.ts'
import { eventually } from '../../kit/network/peers.ts'
import { browserSession } from '../../kit/nodes/browser-session.ts'
import { loopbackRelay, peerSettings } from '../../kit/nodes/peer-nodes.ts'
import { type SocialNode, socialNode } from '../../kit/nodes/social-node.ts'
import { requires } from '../../kit/requires.ts'

vi.setConfig({ testTimeout: 120_000 })
const TEMPORARY = 'https://four-random-test-words.trycloudflare.com'
const outputs = {
  cloudflared: `ERR retrying https://api.trycloudflare.com/tunnel\nINF |  ${TEMPORARY}  |\nINF Registered tunnel connection connIndex=0`,
  tailscale: 'Available on the internet:\n\nhttps://laptop.tail0000.ts.net/\n|-- proxy http://127.0.0.1:1',
}
let bin: string
beforeAll(async () => {
  bin = await mkdtemp(join(tmpdir(), 'vivim-bin-'))
  for (const [name, output] of Object.entries(outputs))
    await writeFile(join(bin, name), `#!/bin/sh\necho "$@" > ${bin}/args\necho '${output}'\nexec sleep 600\n`, { mode: 0o755 })
  process.env['PATH'] = bin + delimiter + process.env['PATH']
})
afterAll(() => rm(bin, { recursive: true }))
beforeEach((test) => requires(test, 'posix'))

const status = (node: SocialNode) => node.call('tunnel.status', {})
const programArgs = async (): Promise<string> => (await readFile(join(bin, 'args'), 'utf8')).trim()
const tunnelPort = async (): Promise<number> => Number(/127\.0\.0\.1:(\d+)/.exec(await programArgs())?.[1])

async function statusOf(port: number, path: string, headers: Record<string, string>): Promise<number | undefined> {
  const [response] = await once(request({ host: '127.0.0.1', port, path, headers, agent: false }).end(), 'response')
  return (response as IncomingMessage).resume().statusCode
}

it('denies localhost-only routes such as /metrics to tunnelled requests, even when their headers claim to be local', async () => {
  await using node = await socialNode({ settings: { trustedProxies: ['127.0.0.1'], rateLimit: 3 } })
  await node.call('tunnel.up', { provider: 'cloudflared' })
  await eventually(() => status(node)).toMatchObject({ state: 'up' })
  const [own, port, { host }] = [Number(new URL(node.url).port), await tunnelPort(), new URL(TEMPORARY)]

  expect(await statusOf(own, '/metrics', { host: node.host })).toBe(200)
  for (const headers of [{ host }, { host, 'x-forwarded-host': node.host, 'x-forwarded-for': '127.0.0.1' }])
    expect(await statusOf(port, '/metrics', headers), JSON.stringify(headers)).toBe(403)
  for (const name of [node.host, `127.0.0.1:${port}`]) expect(await statusOf(port, '/metrics', { host: name })).toBe(421)
  expect(await statusOf(port, '/api/v1/status', { host })).toBe(401)
  expect(await statusOf(port, '/healthz', { host, origin: `http://${host}` })).toBe(403)
  const socket = new WebSocket(`ws://127.0.0.1:${port}/ws`, { headers: { host: node.host } })
  await expect(once(socket, 'open')).rejects.toThrow(/hang up/)

  // Loopback is exempt from rate limits. Each visitor has an allowance, by the address that the proxy added last.
  const visit = (from: string) => statusOf(port, '/.well-known/did.json', { host, 'x-forwarded-for': from })
  for (const claimed of [1, 2, 3]) expect(await visit(`11.0.0.${claimed}, 11.1.1.1`)).toBe(200)
  expect([await visit('11.0.0.4, 11.1.1.1'), await visit('11.2.2.2')]).toEqual([429, 200])

  await node.call('tunnel.down', {})
  await expect(visit('11.2.2.2')).rejects.toThrow(/ECONNREFUSED/)
})

it('uses a permanent tunnel address as the node’s public URL, but a temporary address only if the user opts in', async () => {
  await using node = await socialNode({ handle: 'alice', settings: { allowLoopbackPeers: false } })
  const publicUrl = async () => (await node.call('delivery.status', {})).publicUrl
  await node.call('tunnel.up', { provider: 'cloudflared' })
  await eventually(() => status(node)).toMatchObject({ url: TEMPORARY, traits: { temporary: true, readers: 'cloudflare' } })
  expect(await publicUrl()).toBeNull()
  expect(await node.call('pairings.list', {})).toMatchObject({ addresses: [TEMPORARY] })
  expect(await node.call('status.get', {})).toMatchObject({ reach: 'network' })
  await node.call('tunnel.up', { provider: 'cloudflared', federate: true })
  await eventually(publicUrl).toBe(TEMPORARY)

  await node.call('tunnel.up', { provider: 'cloudflared', target: 'home', url: 'https://vivim.example.org/' })
  await eventually(publicUrl).toBe('https://vivim.example.org')
  expect(await programArgs()).toMatch(/^tunnel --config .+ --no-autoupdate run --url http:\/\/127\.0\.0\.1:\d+ home$/)

  await node.call('tunnel.up', { provider: 'tailscale' })
  await eventually(publicUrl).toBe('https://laptop.tail0000.ts.net')
  await node.stop()
  await node.start()
  expect(node.delivery.publicUrl()).toBe('https://laptop.tail0000.ts.net')
  expect(node.errors).toEqual([])
})

it.for(['devices', 'links', 'profile'] as const)('publishes no more than the level “%s” allows', async (level) => {
  await using node = await socialNode({ handle: 'alice', settings: { allowLoopbackPeers: false } })
  await node.call('profile.set', { name: 'Alice Liddell' })
  await node.call('tunnel.up', { provider: 'tailscale', level })
  await eventually(() => status(node)).toMatchObject({ state: 'up', level })
  const post = await node.call('shares.create', { comment: 'Hello', policy: { public: true } })
  const { link } = await node.call('shares.create', { comment: 'Packing list', policy: { link: true } })
  const [port, host, actor] = [await tunnelPort(), 'laptop.tail0000.ts.net', `/actor/${node.did}`]
  const visit = async (path: string, body?: string) => {
    const headers = { host, 'content-type': 'application/activity+json' }
    const [response] = await once(
      request({ host: '127.0.0.1', port, path, headers, method: body && 'POST' }).end(body),
      'response',
    )
    return { status: response.statusCode, text: await text(response) }
  }

  const pages = [
    '/@alice',
    `/@alice/${post.id}`,
    '/public',
    '/outbox',
    actor,
    `${actor}/outbox`,
    `${actor}/feed.atom`,
    `/edge${actor}`,
    `/.well-known/webfinger?resource=alice@${host}`,
  ]
  for (const path of pages) expect((await visit(path)).status, path).toBe(level === 'profile' ? 200 : 404)
  expect((await visit('/invite/alice')).text.includes('Liddell')).toBe(level === 'profile')
  expect(post.url !== null).toBe(level === 'profile')
  expect(link?.includes(host)).toBe(level !== 'devices')
  expect((await node.delivery.card(node.did)).urls).toEqual(level === 'devices' ? [] : [`https://${host}`])
  // Only an open inbox asks for the signature.
  const follow = {
    type: 'Follow',
    id: 'https://other.example/1',
    actor: 'https://other.example/bo',
    object: `https://${host}${actor}`,
  }
  expect((await visit(`${actor}/inbox`, JSON.stringify(follow))).status === 401).toBe(level === 'profile')
})

it('says that an earlier release’s tunnel publishes the profile until the user has chosen a level', async () => {
  const tunnel = { provider: 'tailscale', on: true, address: 'https://laptop.tail0000.ts.net' } as const
  await using node = await socialNode({ handle: 'alice', settings: { tunnel } })
  const kinds = async () => (await node.call('problems.list', {})).items.map(({ kind }) => kind)
  expect(await kinds()).toContain('profile-public')
  await node.call('tunnel.up', { provider: 'tailscale', level: 'profile' })
  expect(await kinds()).not.toContain('profile-public')
})

it('offers an address in a tailnet only for pairing', async () => {
  await using node = await socialNode({ handle: 'alice', settings: { allowLoopbackPeers: false } })
  await node.call('tunnel.up', { provider: 'tailscale', tailnet: true })
  await eventually(() => status(node)).toMatchObject({ state: 'up', level: 'devices' })
  expect(await programArgs()).toMatch(/^serve http:/)
  expect(await node.call('pairings.list', {})).toMatchObject({ addresses: ['https://laptop.tail0000.ts.net'] })
  expect(await node.call('connectors.address', {})).toMatchObject({ url: null, problem: 'not-public' })
  expect((await node.delivery.card(node.did)).urls).toEqual([])
})

it('refuses to start a tunnel when the options are invalid or the caller is not the node’s operator', async () => {
  await using node = await socialNode()
  const url = 'https://vivim.example.org'
  for (const choice of [
    { provider: 'relay' },
    { provider: 'ssh', target: 'me@example.org' },
    { provider: 'ssh', target: '-oProxyCommand=true', url },
    { provider: 'ssh', target: 'me@example.org', url: 'http://vivim.example.org' },
    { provider: 'tailscale', url },
    { provider: 'tailscale', tailnet: true, level: 'links' },
    { provider: 'tailscale', tailnet: true, federate: true },
    { provider: 'cloudflared', tailnet: true },
  ] as const)
    await expect(node.call('tunnel.up', choice), JSON.stringify(choice)).rejects.toMatchObject({ code: 'bad-request' })

  const { did: guest } = await node.call('accounts.create', {})
  const { link } = await node.client(guest).call('links.create', {})
  const post = (path: string, body: object, token?: string) =>
    fetch(`${node.url}/api/v1/${path}`, {
      method: 'POST',
      body: JSON.stringify(body),
      headers: { 'content-type': 'application/json', ...(token && { authorization: `Bearer ${token}` }) },
    })
  const { accessToken } = (await (await post('auth/link', { secret: link.split('=')[1] })).json()) as { accessToken: string }
  expect(await (await post('tunnel', { provider: 'tailscale' }, accessToken)).text()).toContain('Only the node’s operator')
  expect(await status(node)).toMatchObject({ state: 'off', choice: null })
})

it('reports whether a share’s link opens for others, and marks it once its temporary address is replaced', async () => {
  await using node = await socialNode({ handle: 'alice', settings: { allowLoopbackPeers: false } })
  const create = () => node.call('shares.create', { comment: 'Packing list', policy: { link: true } })
  const first = await create()
  const read = () => node.call('shares.get', { share: first.id })
  expect(first).toMatchObject({ reachable: false, linkWarning: expect.stringContaining('no web address') })

  await node.call('tunnel.up', { provider: 'cloudflared' })
  await eventually(() => status(node)).toMatchObject({ state: 'up' })
  const started = await programArgs()
  await node.call('tunnel.up', { provider: 'cloudflared', federate: true })
  expect([(await status(node)).state, await programArgs()]).toEqual(['up', started])
  // Nothing answers at the imitation's address.
  await node.call('tunnel.check', {})
  expect(await read()).toMatchObject({ link: `${TEMPORARY}${first.link}`, reachable: false })
  expect(await read()).not.toHaveProperty('linkLostAt')

  await node.call('tunnel.down', {})
  await node.stop()
  await node.start()
  const later = await create()
  await node.call('tunnel.up', { provider: 'tailscale' })
  await eventually(read).toMatchObject({ link: `https://laptop.tail0000.ts.net${first.link}`, linkLostAt: expect.any(Number) })
  expect(await node.call('shares.get', { share: later.id })).not.toHaveProperty('linkLostAt')
})

it('keeps Tailscale’s sign-in link from a session that is not on the node’s own computer', async () => {
  const script = join(bin, 'tailscale')
  const original = await readFile(script)
  onTestFinished(() => writeFile(script, original))
  const link = 'https://login.tailscale.com/a/0123'
  await writeFile(script, `#!/bin/sh\n[ "$1" = up ] && echo ${link} && exec sleep 600\necho Logged out. && exit 1\n`)
  await using node = await socialNode()
  const session = await browserSession(node)
  await node.call('tunnel.up', { provider: 'tailscale' })
  await eventually(async () => (await status(node)).problem?.step).toBe('sign-in')
  await session('POST tunnel/sign-in', {})
  await eventually(() => session('GET tunnel')).toMatchObject({ problem: { step: 'sign-in', link } })
  const proxied = await session('GET tunnel', undefined, { 'x-forwarded-for': '192.0.2.1' })
  expect([proxied.problem.step, JSON.stringify(proxied).includes(link)]).toEqual(['sign-in', false])
})

it('shows the reason in the tunnel status when the relay refuses the node or does not offer tunnels', async () => {
  const ingress = { ingressDomain: 'relay.test', ingressHost: '127.0.0.1', ingressPort: 0 }
  await using closed = await loopbackRelay({ ...ingress, relayAllow: [`12D3KooW${'A'.repeat(44)}`] })
  await using plain = await loopbackRelay()
  await using node = await socialNode({
    handle: 'alice',
    settings: { ...peerSettings, relays: [closed.address], acmeDirectory: 'https://127.0.0.1:1/unused' },
  })
  const problem = async () => (await status(node)).problem?.text
  await node.call('tunnel.up', { provider: 'relay' })
  await eventually(problem).toContain('Send its operator your peer id')
  await node.call('network.configure', { relays: [plain.address] })
  await eventually(problem).toContain('offers no public addresses')
})

it('a relay routes tunnel connections by TLS server name, and a slow client gets every byte if the node closes first', async () => {
  await using member = await barePeer()
  const ingressNames = [`alice.example.org=${member.id}`]
  await using relay = await loopbackRelay({ ingressDomain: 'relay.test', ingressHost: '127.0.0.1', ingressPort: 0, ingressNames })
  const payload = randomBytes(12 << 20)
  await using origin = createServer((socket) => socket.once('data', () => socket.end(payload, () => socket.destroy())))
  await once(origin.listen(0, '127.0.0.1'), 'listening')
  const clients: string[] = []
  await member.handle(INGRESS_PROTOCOL, async (stream) => {
    clients.push((await readFrame(stream, ingressHeader, 256)).client)
    splice(connect((origin.address() as AddressInfo).port, '127.0.0.1'), stream)
  })
  const { hostname, port } = await callRpc(member, relay.target, claimIngress, null)
  expect(hostname).toBe('alice.example.org')

  async function visit(servername: string): Promise<string> {
    const socket = connect(port, '127.0.0.1').on('error', () => {})
    // Only the ClientHello is real. The relay does not look further.
    const hello = new Duplex({ read() {}, write: (chunk) => void socket.write(chunk) })
    connectTls({ socket: hello, servername })
    const hash = createHash('sha256')
    for await (const chunk of socket) {
      hash.update(chunk)
      await delay(2)
    }
    return hash.digest('hex')
  }
  expect(await visit('bob.example.org')).toBe(createHash('sha256').digest('hex'))
  expect(await visit(hostname)).toBe(createHash('sha256').update(payload).digest('hex'))
  expect(clients).toEqual(['127.0.0.1'])
})
