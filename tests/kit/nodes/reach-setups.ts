/** Five ways in which friends reach Ada, or do not, all on loopback. Each returns the node whose Network page she looks at. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { request } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { directDialer } from '../../../node-core/adapters/web/connections.ts'
import type { OutboundAdapters } from '../../../node-core/app/network/outbound.ts'
import type { Headline } from '../../../node-core/contract/api/overview.ts'
import { freePort } from '../../../resources/cluster/service.ts'
import { mailNode, until } from '../mail/nodes.ts'
import { mailRelay } from '../mail/relay.ts'
import { loopbackRelay, peerSettings } from './peer-nodes.ts'
import { pairedWith } from './restores.ts'
import { type SocialNode, type SocialOptions, socialNode } from './social-node.ts'

export const WEB_ADDRESS = 'https://good.example'
const tls = (name: string): string => readFileSync(new URL(`../../fixtures/tls/${name}`, import.meta.url), 'utf8')

/** A reverse proxy for `WEB_ADDRESS`, and adapters whose dialer reaches only that proxy, whatever address a name has. */
export async function reverseProxy(cleanup: AsyncDisposableStack, port: number): Promise<OutboundAdapters> {
  const proxy = createServer({ cert: tls('certificate.pem'), key: tls('key.pem') }, (asked, response) => {
    const { method, url: path, headers } = asked
    const upstream = request({ host: '127.0.0.1', port, method, path, headers, agent: false })
    upstream.on('response', (answer) => answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)))
    asked.pipe(upstream.on('error', () => response.destroy()))
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  cleanup.defer(() => proxy.close().closeAllConnections())
  const target = { host: '127.0.0.1', port: (proxy.address() as AddressInfo).port, addresses: ['127.0.0.1'] }
  return {
    dial: (_, signal) => directDialer(target, signal),
    names: { addressesOf: async () => ['93.184.215.14'] },
    authorities: tls('certificate.pem'),
  }
}

function untilHeadline(node: SocialNode, wanted: Headline): Promise<void> {
  const read = () => node.call('overview.get', {})
  return until(async () => (await read()).headline === wanted, undefined, read)
}

async function befriend(ada: SocialNode, friend: SocialNode, name: string): Promise<void> {
  await friend.call('profile.set', { name })
  await friend.call('invites.accept', { text: (await ada.call('invites.create', {})).link })
  await until(async () => (await ada.call('overview.links', {})).friends.some((one) => one.name === name && one.path))
}

/** The friend goes away, and Ada shares a post with them. */
async function shareWhileAway(ada: SocialNode, friend: SocialNode, waiting: 'here' | 'mailbox'): Promise<void> {
  await friend.stop()
  await ada.call('shares.create', { comment: 'Are you there?', policy: { people: [friend.did] } })
  await until(async () => (await ada.call('overview.links', {})).friends.some((one) => one.waiting === waiting))
}

type Setup = (cleanup: AsyncDisposableStack, options?: Pick<SocialOptions, 'page'>) => Promise<SocialNode>

export const reachSetups = {
  /** A new node, which was never connected. */
  async offline(cleanup, options) {
    return cleanup.use(await socialNode({ ...options, handle: 'ada', settings: { allowLoopbackPeers: false } }))
  },

  /** Needs `mail`. */
  async mail(cleanup, options) {
    const relay = cleanup.use(await mailRelay())
    const ada = cleanup.use(await mailNode('ada', [relay], options))
    const bo = cleanup.use(await mailNode('bo', [relay]))
    await befriend(ada, bo, 'Bo')
    await shareWhileAway(ada, bo, 'mailbox')
    return ada
  },

  async tunnel(cleanup, options) {
    const port = await freePort()
    const outbound = await reverseProxy(cleanup, port)
    const ada = cleanup.use(
      await socialNode({ ...options, handle: 'ada', outbound, settings: { port, allowLoopbackPeers: false } }),
    )
    await ada.call('tunnel.up', { provider: 'proxy', url: WEB_ADDRESS, level: 'profile' })
    await untilHeadline(ada, 'web')
    return ada
  },

  /** Ada's laptop, while her NAS sends and receives by mail. Needs `mail`. */
  async homeServer(cleanup, options) {
    const relay = cleanup.use(await mailRelay())
    const laptop = cleanup.use(await mailNode('ada', [relay], { ...options, settings: { deviceName: 'Laptop' } }))
    await befriend(laptop, cleanup.use(await mailNode('bo', [relay])), 'Bo')
    const port = await freePort()
    const homeServerBackups = cleanup.use(await mkdtempDisposable(`${tmpdir()}/vivim-backups-`)).path
    const settings = { homeServer: `127.0.0.1:${port}`, host: '127.0.0.1', port, homeServerBackups }
    const prepare = pairedWith(laptop, { name: 'NAS', kind: 'server' })
    await cleanup.use(await mailNode('ada', [relay], { settings, prepare })).call('delivery.set-home', {})
    await untilHeadline(laptop, 'home')
    return laptop
  },

  /** Ada's only route was a peer relay, which has stopped. */
  async relayDown(cleanup, options) {
    await using running = new AsyncDisposableStack()
    const settings = { ...peerSettings, relays: [running.use(await loopbackRelay()).address] }
    const ada = cleanup.use(await socialNode({ ...options, handle: 'ada', settings }))
    const bo = cleanup.use(await socialNode({ handle: 'bo', settings }))
    await untilHeadline(ada, 'relay')
    await befriend(ada, bo, 'Bo')
    await running.disposeAsync()
    await untilHeadline(ada, 'relay-down')
    await shareWhileAway(ada, bo, 'here')
    return ada
  },
} satisfies Record<string, Setup>
