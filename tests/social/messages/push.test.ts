/** Web Push to Bo's browser, through a push service on loopback. */

import { createPublicKey, verify } from 'node:crypto'
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest'
import { vapidSubject } from '../../../node-core/social/push/vapid.ts'
import { browserSession } from '../../kit/nodes/browser-session.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { befriend, type ChatNode, withChats } from '../../kit/social/chats.ts'
import { circleOf, publish } from '../../kit/social/feed.ts'
import { pushService } from '../../kit/social/push-service.ts'
import { sdpWith } from '../../kit/social/realtime.ts'

let ada: ChatNode
let bo: ChatNode
let chat: string
let service: Awaited<ReturnType<typeof pushService>>
let browser: Awaited<ReturnType<typeof browserSession>>
const input = (more = {}) => ({
  ...service.subscription,
  host: 'vivim.example',
  titles: { message: 'Message', call: 'Call', reply: 'Reply', share: 'Posts' },
  ...more,
})
const payloads = () => service.received.map(({ text }) => JSON.parse(text))
async function say(text: string) {
  await bo.call('chats.read', { chat })
  await ada.say(chat, text)
  await settled(ada, bo)
}

beforeAll(async () => {
  ;[ada, bo, service] = await Promise.all([
    socialNode({ handle: 'ada' }).then(withChats),
    socialNode({ handle: 'bo', settings: { siteUrl: 'https://example.org/vivim' } }).then(withChats),
    pushService(),
  ])
  await befriend(ada, bo)
  chat = (await ada.call('chats.open', { who: bo.did })).id
  await ada.say(chat, 'Hello')
  await settled(ada, bo)
})
beforeEach(async () => {
  browser = await browserSession(bo)
  service.received.length = 0
  service.status = 201
  expect(await browser('POST push', input())).toEqual({})
})
afterAll(async () => {
  service[Symbol.dispose]()
  await Promise.all([ada.close(), bo.close()])
  expect(bo.errors).toEqual([])
})

it('includes a chat message’s text in a Web Push notification only if the subscription opts in', async () => {
  await say('Lunch?')
  await browser('POST push', input({ content: true }))
  await say('At one')
  expect(payloads()).toMatchObject([
    { title: 'Message', body: '', path: `/messages/${chat}` },
    { title: 'ada', body: 'At one', unread: (await bo.call('notifications.list', {})).unread },
  ])
  expect(new Set(service.received.map(({ bytes }) => bytes)).size).toBe(1)

  const [, signed = '', signature = ''] = /^vapid t=(.+)\.([\w-]+),/.exec(service.received[0]?.headers.authorization ?? '') ?? []
  const point = Buffer.from((await browser('GET push')).publicKey, 'base64url')
  const [x, y] = [point.subarray(1, 33).toString('base64url'), point.subarray(33).toString('base64url')]
  const key = createPublicKey({ format: 'jwk', key: { kty: 'EC', crv: 'P-256', x, y } })
  expect(verify('sha256', Buffer.from(signed), { key, dsaEncoding: 'ieee-p1363' }, Buffer.from(signature, 'base64url'))).toBe(
    true,
  )
})

it('sends a Web Push notification for calls and replies, but not for likes', async () => {
  const { id } = await bo.call('shares.create', { comment: 'Hello', policy: { public: true } })
  await settled(ada, bo)
  await ada.call('feed.like', { id })
  await ada.call('feed.reply', { id, text: 'Hi' })
  await settled(ada, bo)
  await ada.call('calls.offer', { peer: bo.did, sdp: sdpWith('AA') })
  await settled(ada, bo)
  expect(payloads()).toMatchObject([{ title: 'Reply', path: `/post/${id}` }, { title: 'Call' }])
  expect(service.received[1]?.headers.ttl).toBe('45')
})

it('sends one push for a circle’s unread posts, and none once the circle is muted', async () => {
  await browser('POST push', input({ content: true }))
  const circle = await circleOf(ada, 'Choir', [bo])
  for (const level of ['all', 'none'] as const) {
    await bo.call('circles.set-notifications', { circle, level })
    for (const text of ['One', 'Two']) await publish(ada, text, { circles: [circle] })
    await settled(ada, bo)
    await bo.call('feed.mark-seen', { circle })
  }
  expect(payloads()).toMatchObject([{ title: 'Choir', body: 'Posts', path: `/circles/${circle}` }])
})

it('keeps a muted chat out of pushes and the unread total', async () => {
  await bo.call('chats.mute', { chat })
  await say('Quiet')
  expect(service.received).toEqual([])
  expect(await bo.call('chats.unread', {})).toMatchObject({ messages: 0 })
  expect(await bo.call('chats.mute', { chat, muted: false })).toMatchObject({ muted: false, unread: 1 })
})

it.each([404, 410])('drops a push subscription when the push service answers %i', async (status) => {
  service.status = status
  await say('One')
  await say('Two')
  expect(service.received).toHaveLength(1)
  expect((await browser('GET push')).subscription).toBeNull()
})

it.each(['DELETE push', 'DELETE auth/session'])(
  'sends no Web Push notification after the browser unsubscribes or signs out with the request “%s”',
  async (route) => {
    await browser(route)
    await say('Private')
    expect(service.received).toEqual([])
  },
)

it('refuses a Web Push subscription whose endpoint is not a public address or whose P-256 key is invalid', async () => {
  await using node = await socialNode({ settings: { allowLoopbackPeers: false } })
  const session = await browserSession(node)
  const endpoint = service.subscription.endpoint.replace('http:', 'https:')
  expect(await session('POST push', input({ endpoint }))).toMatchObject({ code: 'forbidden' })
  expect(await session('POST push', input())).toMatchObject({ code: 'bad-request' })
  expect(await browser('POST push', input({ p256dh: `B${'A'.repeat(86)}` }))).toMatchObject({ code: 'bad-request' })
})

it('reuses one VAPID token for successive pushes', async () => {
  await say('One')
  await say('Two')
  expect(service.received).toHaveLength(2)
  expect(new Set(service.received.map(({ headers }) => headers.authorization)).size).toBe(1)
})

it('reports a push that the service refused, until one is accepted', async () => {
  service.status = 403
  await say('One')
  expect((await browser('GET push')).subscription.refused).toBe(403)
  service.status = 201
  await say('Two')
  expect((await browser('GET push')).subscription.refused).toBeUndefined()
})

it.each(['localhost:4747', '127.0.0.1:4747', '[::1]', 'desk.local', '192.168.1.5'])(
  'names the site as the VAPID contact when the app runs at %s, which Apple would refuse',
  async (host) => {
    await browser('POST push', input({ host }))
    await say('One')
    const claims = service.received[0]?.headers.authorization?.split('.')[1] ?? ''
    expect(JSON.parse(Buffer.from(claims, 'base64url').toString()).sub).toBe('https://example.org/vivim')
  },
)

it('names the push service as the VAPID contact when neither the node nor the project has a public address', () => {
  expect(vapidSubject('https://web.push.apple.com/abc', 'desk.local:4747', undefined, 'https://192.168.1.5')).toBe(
    'https://web.push.apple.com',
  )
})
