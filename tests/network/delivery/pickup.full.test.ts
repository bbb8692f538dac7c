/** A node without an address collects from its contacts' host. */
import { randomBytes } from 'node:crypto'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { didOf, privateKeyOf } from '../../../node-core/crypto/ed25519.ts'
import { DORMANT } from '../../../node-core/network/delivery/tables.ts'
import { PICKUP_PATH, type Poll, signPoll } from '../../../node-core/network/pickup/wire.ts'
import { socksProxy } from '../../kit/network/socks.ts'
import { hostSettings, nodeAtHome, tlsProxy } from '../../kit/nodes/hosted-friends.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { befriend, chatTextsOf, type Friend, shareChatAndRevoke, writeTo } from '../../kit/social/both-ways.ts'

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 })
const cleanup = new AsyncDisposableStack()
let host: SocialNode
let home: SocialNode
let hosted: Friend
let port: number
beforeAll(async () => {
  host = cleanup.use(await socialNode({ settings: hostSettings }))
  port = cleanup.use(await tlsProxy(host)).port
  home = cleanup.use(await nodeAtHome(port))
  const { did } = await host.context.host.create()
  hosted = { did, call: (name, input) => host.client(did).call(name, input) }
  await hosted.call('profile.set', { handle: 'hosted' })
  await befriend(hosted, home)
})
afterAll(() => cleanup.disposeAsync())

const failures = async () => (await hosted.call('delivery.status', {})).items.map(({ error }) => error)

it('lets a hosted user and a user without an address share, chat and revoke in both directions', async () => {
  await shareChatAndRevoke(hosted, home)
  await settled(host, home)
  expect([...host.errors, ...home.errors]).toEqual([])
})

it('delivers at the home node’s next start a message that the host has stopped retrying', async () => {
  await settled(host, home)
  await home.stop()
  await writeTo(hosted, home, 'While you were away')
  await expect.poll(failures).toContain('peer-unreachable')
  await host.node.idle()
  await host.context.writer.execute([{ sql: 'UPDATE delivery_queue SET due = ? WHERE due IS NOT NULL', parameters: [DORMANT] }])
  await home.start()
  await expect.poll(() => chatTextsOf(home)).toContain('While you were away')
})

it('connects again after the host restarts', async () => {
  await host.stop()
  await host.start()
  await writeTo(hosted, home, 'Back again')
  await expect.poll(() => chatTextsOf(home)).toContain('Back again')
})

it('refuses a poll that is signed by another key, is meant for another host, is old or is repeated', async () => {
  const key = privateKeyOf(randomBytes(32))
  async function send(changes: Partial<Poll>): Promise<unknown> {
    const poll = {
      instance: didOf(key),
      origin: hostSettings.publicUrl,
      time: Date.now(),
      nonce: 'once',
      waitMs: 1,
      first: true,
      results: [],
    }
    const body = signPoll({ ...poll, ...changes }, key)
    return (await fetch(host.url + PICKUP_PATH, { method: 'POST', headers: { 'content-type': 'application/json' }, body })).json()
  }
  expect(await send({ instance: home.context.instance.did })).toMatchObject({ code: 'proof-invalid' })
  expect(await send({ origin: 'https://other.example' })).toMatchObject({ code: 'proof-invalid' })
  expect(await send({ time: 1 })).toMatchObject({ code: 'envelope-expired' })
  expect(await send({ waitMs: -1 })).toMatchObject({ code: 'bad-request' })
  expect(await send({})).toEqual({ items: [] })
  expect(await send({})).toMatchObject({ code: 'envelope-replayed' })
})

it('collects only through Tor in Tor-only mode', async () => {
  using tor = await socksProxy(port)
  const direct = vi.fn(() => Promise.reject(new Error('direct')))
  await using hidden = await nodeAtHome(port, {
    settings: { torOnly: true, torSocks: tor.address },
    outbound: { dial: direct, names: { addressesOf: direct } },
  })
  await befriend(hosted, hidden)
  await settled(host, hidden)
  expect(direct).not.toHaveBeenCalled()
})

it('disconnects from a host when its only contact there is blocked', async () => {
  const requests = vi.spyOn(home.delivery.http, 'request')
  await writeTo(hosted, home, 'One more')
  const poll = await vi.waitUntil(() => requests.mock.calls.find(([url]) => url.endsWith(PICKUP_PATH)), 20_000)
  await home.call('people.block', { who: hosted.did })
  await expect.poll(() => poll[1].signal?.aborted).toBe(true)
})
