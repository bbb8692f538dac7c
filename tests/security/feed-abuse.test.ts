/** Floods, remote files, and accounts that share a node. */
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { Readable } from 'node:stream'
import { afterAll, expect, it } from 'vitest'
import { followLimits } from '../../node-core/social/people/follows.ts'
import { followMessage, profileMessage } from '../../node-core/social/people/index.ts'
import { requestLimits } from '../../node-core/social/people/requests.ts'
import { postPublish } from '../../node-core/social/sharing/index.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { feedIds, logLength, publicPost, publish, receive } from '../kit/social/feed.ts'

const picture = await readFile('resources/package/icons/32x32.png')
const fetched: string[] = []
const remote = createServer(({ url = '' }, response) => {
  if (url.startsWith('/users/')) return void response.writeHead(410).end()
  fetched.push(url)
  response.writeHead(200, { 'content-type': 'image/png' }).end(url === '/picture' ? picture : '<svg onload="alert(1)"/>')
}).listen(0, '127.0.0.1')
await once(remote, 'listening')
const origin = `http://127.0.0.1:${(remote.address() as AddressInfo).port}`
const actor = (name: string | number): string => `${origin}/users/${name}`
const alice = await socialNode({ handle: 'alice' })
afterAll(async () => {
  await alice.close()
  remote.close().closeAllConnections()
})

it('never fetches the links in a received post, and fetches an attached image once, when the image is first viewed', async () => {
  const post = publicPost(actor('dan'), `${origin}/link ![](${origin}/pixel)`, { mentions: [alice.did] })
  post.content.attachments.push({ kind: 'image', name: 'a.png', mime: 'image/png', size: 0, url: `${origin}/picture` })
  await receive(alice, post.author, postPublish, post)
  expect([await feedIds(alice), fetched]).toEqual([[post.id], []])
  await Promise.all([1, 2, 3].map(() => alice.client().download('posts.file', { post: post.id, index: 0 })))
  const { id: conversation } = await alice.call('feed.save', { id: post.id })
  expect(JSON.stringify(await alice.call('conversations.units', { conversation }))).toContain('bafkrei')
  expect(fetched).toEqual(['/picture'])
})

it('refuses to serve a remote avatar that is declared as PNG but contains SVG markup', async () => {
  await receive(alice, actor('dan'), profileMessage, { handle: 'dan', name: '', bio: '', avatar: `${origin}/svg`, updated: 1 })
  await expect(alice.client().download('people.avatar', { person: actor('dan') })).rejects.toMatchObject({
    code: 'unsupported-media-type',
  })
})

it('adds no post from a stranger to the feed or event log, and refuses direct posts beyond the per-sender limit', async () => {
  const before = await logLength(alice)
  const eve = actor('eve')
  await receive(alice, eve, postPublish, publicPost(eve, 'To whom it may concern'))
  const direct = () => receive(alice, eve, postPublish, publicPost(eve, 'Buy now', { audience: 'direct', mentions: [alice.did] }))
  const results = await Promise.allSettled(Array.from({ length: requestLimits.perSender + 2 }, direct))
  expect(results.flatMap((result) => (result.status === 'rejected' ? result.reason.code : []))).toEqual([
    'too-many-requests',
    'too-many-requests',
  ])
  expect([await feedIds(alice, { person: eve }), await logLength(alice)]).toEqual([[], before])
})

it('hides an account’s posts, replies, follow requests, abuse reports and notifications from other accounts on the node', async () => {
  const other = alice.client((await alice.call('accounts.create', {})).did)
  const stop = new AbortController()
  const events = Readable.from(other.events('notifications.stream', {}, stop.signal)).toArray()
  const id = await publish(alice, 'Mine', { link: true })
  const reply = await alice.call('feed.reply', { id, text: 'Also mine' })
  const report = await alice.call('reports.create', { who: actor('dan') })
  const [request] = (await alice.call('requests.list', {})).items
  stop.abort()
  await other.call('profile.set', { handle: 'other' })
  const attempts = [
    ...(['feed.thread', 'feed.like', 'feed.unlike', 'feed.reshare', 'feed.save', 'feed.mute', 'feed.unmute'] as const).map(
      (method) => other.call(method, { id }),
    ),
    other.call('feed.reply', { id: reply.id, text: 'Hello' }),
    other.call('feed.set-position', { id, index: 0 }),
    other.call('feed.delete-reply', { id: reply.id }),
    other.call('feed.edit-reply', { id: reply.id, text: 'Hello' }),
    other.call('feed.pin-reply', { id: reply.id }),
    other.call('feed.unpin-reply', { id: reply.id }),
    other.call('requests.accept', { id: request?.id ?? '' }),
    other.call('feed.readers', { id }),
    other.call('reports.resolve', { id: report.id }),
  ]
  await Promise.all(attempts.map((attempt) => expect(attempt).rejects.toMatchObject({ code: 'not-found' })))
  for (const method of ['feed.list', 'notifications.list', 'requests.list', 'reports.list'] as const)
    expect((await other.call(method, {})).items).toEqual([])
  expect(await events).toEqual([{ event: 'changed', data: { unread: 0, topics: [] } }])
})

it('queues new followers for approval beyond the hourly limit, and refuses them once one host has too many queued', async () => {
  const flood = Array.from({ length: followLimits.perHour + requestLimits.perHost + 10 }, (_, n) =>
    receive(alice, actor(n), followMessage, {}),
  )
  const refusals = (await Promise.allSettled(flood)).flatMap((result) => (result.status === 'rejected' ? result.reason.code : []))
  expect(new Set(refusals)).toEqual(new Set(['too-many-requests']))
  expect((await alice.call('profile.get', {})).profile?.followers).toBe(followLimits.perHour)
  expect((await alice.call('requests.list', { limit: 200 })).items).toHaveLength(requestLimits.perHost)
})
