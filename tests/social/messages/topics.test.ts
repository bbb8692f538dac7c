/** Subscriptions over WebSocket. Bo follows Ada. */
import { once } from 'node:events'
import { decode, encode } from '@ipld/dag-cbor'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { liveMessageBytes, liveProtocols } from '../../../node-core/contract/http/live.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { follow, publish } from '../../kit/social/feed.ts'
import { liveOf, tokenOf } from '../../kit/social/realtime.ts'

let ada: SocialNode
let bo: SocialNode
beforeAll(async () => {
  ;[ada, bo] = await Promise.all([socialNode({ handle: 'ada' }), socialNode({ handle: 'bo' })])
  await follow(bo, ada)
})
afterAll(async () => {
  await Promise.all([ada.close(), bo.close()])
  expect([...ada.errors, ...bo.errors]).toEqual([])
})

it('replays missed posts, except revoked posts, when a WebSocket client resubscribes with its last event id', async () => {
  using own = await liveOf(ada, ['activity'])
  using live = await liveOf(bo, ['activity'])
  const id = await publish(ada, 'First')
  const created = { type: 'Create', actor: ada.did, object: { type: 'AIChatUnit', id, content: 'First' } }
  expect(await own.nextOf('Create')).toMatchObject(created)
  const first = await live.nextOf('Create')
  expect(first).toMatchObject(created)

  live.socket.close()
  await publish(ada, 'Second')
  await ada.call('shares.revoke', { share: await publish(ada, 'Regretted') })
  await settled(ada)
  await bo.stop()
  await bo.start()
  await publish(ada, 'Third')
  using resumed = await liveOf(bo)
  resumed.send('subscribe', { topic: 'activity', lastEventId: first.eventId })
  expect((await resumed.nextOf('event')).payload).toEqual({ topic: 'activity', event: 'ready', data: { gap: false } })
  await publish(ada, 'Fourth')
  for (const content of ['Second', 'Third', 'Fourth']) expect(await resumed.next()).toMatchObject({ object: { content } })

  resumed.send('subscribe', { topic: 'activity', lastEventId: '1' })
  expect((await resumed.nextOf('event')).payload.data).toEqual({ gap: true })
})

it('refuses WebSocket topics and message types that are unknown or beyond the token’s rights, and keeps the connection open', async () => {
  using live = await liveOf(bo, [], { token: await tokenOf(bo, ['read']) })
  const outcome = async (type: string, payload: unknown) => {
    live.send(type, payload, 1)
    return (await live.next()).payload.code
  }
  expect(await outcome('subscribe', { topic: 'signal' })).toBe('forbidden')
  expect(await outcome('subscribe', { topic: 'sync.stream' })).toBe('forbidden')
  expect(await outcome('presence', { online: true })).toBe('forbidden')
  expect(await outcome('signal', { end: 'ended' })).toBe('forbidden')
  for (const topic of ['nodes.add', 'feed.list', 'constructor', `presence/${ada.did}`])
    expect(await outcome('subscribe', { topic })).toBe('not-found')
  expect(await outcome('subscribe', { topic: 'presence', account: ada.did })).toBe('bad-request')
  expect(await outcome('subscribe', null)).toBe('bad-request')
  expect(await outcome('Create', {})).toBe('bad-request')

  expect(await outcome('subscribe', { topic: 'notifications.stream' })).toBeUndefined()
  expect(await live.next()).toMatchObject({ type: 'event', payload: { topic: 'notifications.stream', event: 'changed' } })
})

it('sends a WebSocket subscriber no events of the node’s other accounts, and no events after unsubscribing', async () => {
  const { did: other } = await bo.call('accounts.create', { name: 'Other' })
  using live = await liveOf(bo, ['presence'])
  expect((await live.next()).payload.did).toBe(bo.did)
  await bo.client(other).call('presence.set', { status: 'busy' })
  await bo.call('presence.set', { status: 'away' })
  expect((await live.next()).payload).toMatchObject({ did: bo.did, status: 'away' })
  live.send('unsubscribe', { topic: 'presence' }, 1)
  expect(await live.next()).toMatchObject({ type: 'unsubscribe', id: 1 })
  live.send('presence', { status: 'busy' }, 2)
  expect(await live.next()).toMatchObject({ id: 2 })
})

it('exchanges WebSocket messages as DAG-CBOR when the client chooses that subprotocol', async () => {
  using live = await liveOf(ada, [], { protocol: liveProtocols.cbor })
  const received: unknown[] = []
  live.socket.on('message', (bytes: Buffer) => received.push(decode(bytes)))
  live.socket.send(encode({ type: 'subscribe', payload: { topic: 'presence' } }))
  await expect.poll(() => received).toMatchObject([{ type: 'subscribe' }, { type: 'presence', payload: { did: ada.did } }])
})

it('disconnects a slow reader and the sender of an oversized frame, while a third client keeps receiving events', async () => {
  using slow = await liveOf(ada, ['presence'])
  using large = await liveOf(ada, ['presence'])
  using healthy = await liveOf(ada, ['presence'])
  large.socket.send(' '.repeat(liveMessageBytes + 1))
  expect((await large.closed).code).toBe(1009)

  await healthy.next()
  slow.socket.pause()
  const circles = ['x'.repeat(4000)]
  for (let counter = 0; counter < 9000; counter += 500) {
    for (let index = 0; index < 500; index++)
      ada.context.pubsub.publish(`presence/${ada.did}`, { event: 'presence', data: { counter: counter + index, circles } })
    while (healthy.received.length < 500) await once(healthy.socket, 'message')
    expect(healthy.received.splice(0).at(-1)?.payload.counter).toBe(counter + 499)
  }
  slow.socket.resume()
  expect(await slow.closed).toEqual({ code: 4503, reason: 'connection-behind' })
})
