/** The WAMP router, with the autobahn and wampy clients and with hand-written messages. */
import { createRequire } from 'node:module'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { Wampy } from 'wampy'
import { JsonSerializer } from 'wampy/JsonSerializer.js'
import { MsgpackSerializer } from 'wampy/MsgpackSerializer.js'
import WebSocket from 'ws'
import { type LiveOptions, openLive } from '../../kit/nodes/live.ts'
import { type SocialNode, socialNode } from '../../kit/nodes/social-node.ts'
import { publish } from '../../kit/social/feed.ts'
import { tokenOf } from '../../kit/social/realtime.ts'

/** It has no type declarations. */
const autobahn = createRequire(import.meta.url)('autobahn')

let ada: SocialNode
let url: string
let token: string
beforeAll(async () => {
  ada = await socialNode({ handle: 'ada' })
  url = `ws://${ada.host}/wamp`
  token = await tokenOf(ada)
})
afterAll(async () => {
  await ada.close()
  expect(ada.errors).toEqual([])
})

it.each(['JSONSerializer', 'MsgpackSerializer'])(
  'answers WAMP calls and subscriptions from the autobahn client with the serializer %s',
  async (name) => {
    const serializer = new autobahn.serializer[name]()
    const connection = new autobahn.Connection({
      url,
      realm: 'vivim',
      authmethods: ['ticket'],
      authid: 'test',
      max_retries: 0,
      onchallenge: () => token,
      serializers: [serializer],
      protocols: [`wamp.2.${serializer.SERIALIZER_ID}`],
    })
    const closed = new Promise((resolve) => Object.assign(connection, { onclose: resolve }))
    await new Promise((onopen) => Object.assign(connection, { onopen }).open())
    const { session } = connection
    const events: unknown[] = []
    const subscription = await session.subscribe('vivim.activity', ([data]: unknown[]) => events.push(data))
    const id = await publish(ada, name)
    await expect.poll(() => events.at(-1)).toMatchObject({ type: 'Create', actor: ada.did, object: { id, content: name } })

    const [item] = (await session.call('vivim.feed.list', [], { limit: 1 })).items
    expect(item).toMatchObject({ id, published: (await ada.call('feed.thread', { id })).post.published })
    expect(await session.call('vivim.conversations.list')).toMatchObject({ items: [] })
    await expect(session.call('vivim.tokens.list')).rejects.toMatchObject({ error: 'wamp.error.not_authorized' })
    await session.unsubscribe(subscription)
    connection.close()
    expect(await closed).toBe('closed')
  },
)

it.each(Object.entries({ JsonSerializer, MsgpackSerializer }))(
  'answers WAMP calls and subscriptions from the wampy client with the serializer %s',
  async (_, Serializer) => {
    const wampy = new Wampy(url, {
      realm: 'vivim',
      authid: 'test',
      authmethods: ['ticket'],
      onChallenge: () => token,
      autoReconnect: false,
      ws: WebSocket as never,
      serializer: new Serializer(),
    })
    await wampy.connect()
    const events: unknown[] = []
    await wampy.call('vivim.presence.set', { status: 'available' })
    await wampy.subscribe('vivim.presence', ({ argsList }) => void events.push(argsList?.[0]))
    const { argsList } = await wampy.call('vivim.presence.set', { status: 'busy' })
    // Its MessagePack decoder returns 64-bit integers as BigInt.
    const state = argsList?.[0] as { counter: number | bigint }
    expect({ ...state, counter: Number(state.counter) }).toEqual(await ada.call('presence.get', { did: ada.did }))
    await expect.poll(() => events.at(-1)).toEqual(state)
    await expect(wampy.call('vivim.presence.set', { status: 7 })).rejects.toMatchObject({
      errorUri: 'wamp.error.invalid_argument',
    })
    await wampy.disconnect()
  },
)

async function rawClient(options: LiveOptions = {}) {
  const live = await openLive(Number(new URL(url).port), { path: '/wamp', protocol: 'wamp.2.json', ...options })
  const send = (...message: unknown[]): Promise<unknown[]> => {
    live.socket.send(JSON.stringify(message))
    return live.next() as Promise<never>
  }
  return { ...live, send }
}
const hello = [1, 'vivim', { authmethods: ['ticket'] }]

it.each<[string, unknown[][], string]>([
  ['a call before authentication', [hello, [48, 1, {}, 'vivim.feed.list']], 'protocol_violation'],
  ['a wrong ticket', [hello, [5, 'a.b.c', {}]], 'not_authorized'],
  ['an anonymous client', [[1, 'vivim', {}]], 'not_authorized'],
  ['another realm', [[1, 'realm1', {}]], 'no_such_realm'],
  ['an unknown message', [[999]], 'protocol_violation'],
])('sends ABORT and closes the WAMP connection after the client error “%s”', async (_, messages, reason) => {
  using client = await rawClient()
  let reply: unknown[] = []
  for (const message of messages) reply = await client.send(...message)
  expect(reply).toEqual([3, { message: expect.any(String) }, `wamp.error.${reason}`])
  await client.closed
})

it('refuses a WAMP connection from a foreign origin or with an unknown subprotocol, and closes on a frame over 1 MiB', async () => {
  await expect(rawClient({ headers: { origin: 'https://example.org' } })).rejects.toMatchObject({ code: 'foreign-origin' })
  await expect(rawClient({ protocol: 'wamp.2.cbor' })).rejects.toMatchObject({ code: 'bad-request' })
  using client = await rawClient()
  client.socket.send(' '.repeat(2 ** 20 + 1))
  expect((await client.closed).code).toBe(1009)
})

it('refuses WAMP calls beyond an API token’s permissions, and closes the connection when the token is revoked', async () => {
  const created = await ada.call('tokens.create', { name: 'reader', scopes: ['read'] })
  using client = await rawClient({ token: created.token })
  expect((await client.send(1, 'vivim', {}))[0]).toBe(2)
  const errorOf = async (...message: unknown[]) => (await client.send(...message))[4]
  expect(await errorOf(32, 1, {}, 'vivim.signal')).toBe('wamp.error.not_authorized')
  expect(await errorOf(48, 2, {}, 'vivim.presence.set')).toBe('wamp.error.not_authorized')
  expect(await errorOf(48, 3, {}, 'vivim.account.phrase')).toBe('wamp.error.not_authorized')
  expect(await errorOf(48, 4, {}, 'vivim.pairings.claim')).toBe('wamp.error.no_such_procedure')
  expect(await errorOf(48, 5, {}, 'vivim.feed.thread', [{ id: 'a'.repeat(26) }])).toBe('vivim.error.not_found')
  expect(await errorOf(16, 6, { acknowledge: true }, 'vivim.presence', [{}])).toBe('wamp.error.not_authorized')
  expect(await errorOf(64, 7, {}, 'vivim.feed.list')).toBe('wamp.error.not_authorized')
  expect(await errorOf(34, 8, 99)).toBe('wamp.error.no_such_subscription')

  const [, , subscription] = await client.send(32, 9, {}, 'vivim.activity')
  const { eventId } = Reflect.get(await client.next(), 5)
  expect(await client.send(34, 10, subscription)).toEqual([35, 10])
  await publish(ada, 'While away')
  await client.send(32, 11, { _last_event_id: eventId }, 'vivim.activity')
  await expect.poll(() => JSON.stringify(client.received)).toContain('While away')

  await ada.call('tokens.revoke', { token: created.id })
  expect(await client.closed).toEqual({ code: 4401, reason: 'session-expired' })
})
