/** What `live.stream` says of a change, and what the other streams and the pub/sub channel must not say. */
import { afterAll, expect, it, onTestFinished, vi } from 'vitest'
import { MAX_SUBJECTS } from '../../../node-core/contract/subjects.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, follow } from '../../kit/social/feed.ts'

const all = await Promise.all(['ada', 'bo'].map((handle) => socialNode({ handle })))
const [ada, bo] = all
afterAll(() => Promise.all(all.map((node) => node.close())))
const circle = await circleOf(ada, 'Travellers', [bo])
const { id: post } = await ada.call('shares.create', { items: [], comment: 'Hello', policy: { circles: [circle] } })
await settled(...all)
// Otherwise a refresh of Ada's profile, which runs after a random delay, may announce a change during a test.
await bo.call('people.lookup', { who: ada.address })

const bearer = (token: string) => ({ authorization: `Bearer ${token}` })
const { link } = await bo.call('links.create', {})
const signedIn = await fetch(`${bo.url}/api/v1/auth/link`, {
  method: 'POST',
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify({ secret: link.slice('/#link='.length) }),
})
const { accessToken } = await signedIn.json()

/** Opens one of Bo's streams. Returns a function that gives the data of its events so far. */
async function listen(path: string, headers = {}) {
  const stop = new AbortController()
  onTestFinished(() => stop.abort())
  const { body } = await fetch(`${bo.url}/api/v1/${path}`, {
    headers: { ...bearer(accessToken), ...headers },
    signal: stop.signal,
  })
  let text = ''
  const write = (piece: string) => {
    text += piece
  }
  body
    .pipeThrough(new TextDecoderStream())
    .pipeTo(new WritableStream({ write }))
    .catch(() => {})
  const events = () => [...text.matchAll(/^data: ?(.*)\n/gm)].map(([, data]) => JSON.parse(data))
  await expect.poll(() => events().length).toBeGreaterThan(0)
  return () => events().slice(1)
}
const isWide = (events) => events().some(({ subjects }) => subjects === undefined)

it('names only the post whose like has arrived', async () => {
  const events = await listen('live/stream')
  await ada.call('feed.like', { id: post })
  await expect.poll(() => events().flatMap(({ subjects }) => subjects)).toContainEqual({ kind: 'post', id: post })
  await settled(...all)
  for (const subject of events().flatMap(({ subjects }) => subjects)) expect(subject).toEqual({ kind: 'post', id: post })
})

it('names the timeline when the user follows someone, whose stored posts the feed then lists', async () => {
  await bo.call('people.unfollow', { who: ada.address })
  await settled(...all)
  const events = await listen('live/stream')
  await follow(bo, ada)
  await expect.poll(() => events().flatMap(({ subjects }) => subjects)).toContainEqual({ kind: 'timeline' })
})

it('does not name the timeline when reading a chat removes its notification', async () => {
  const { id: chat } = await ada.call('chats.open', { who: bo.address })
  await ada.call('chats.send', { chat, text: 'Hello' })
  await settled(...all)
  const events = await listen('live/stream')
  await bo.call('chats.read', { chat })
  const subjects = () => events().flatMap(({ subjects }) => subjects)
  await expect.poll(subjects).toContainEqual({ kind: 'notifications' })
  expect(subjects()).not.toContainEqual({ kind: 'timeline' })
})

it('keeps ids out of the stream of topics and out of the pub/sub channel', async () => {
  const publish = vi.spyOn(bo.context.pubsub, 'publish')
  onTestFinished(() => publish.mockRestore())
  const events = await listen('notifications/stream')
  await ada.call('feed.unlike', { id: post })
  await expect.poll(() => events().flatMap(({ topics }) => topics)).toContain('feed')
  expect(publish).toHaveBeenCalledWith(`refresh/${bo.did}`, 'feed')
  expect(JSON.stringify([events(), publish.mock.calls])).not.toContain(post)
})

it('refuses the live stream to a token', async () => {
  const { token } = await bo.call('tokens.create', { name: 'Script', scopes: ['read'] })
  expect((await fetch(`${bo.url}/api/v1/live/stream`, { headers: bearer(token) })).status).toBe(403)
})

it('lists no subjects when there are too many', async () => {
  const events = await listen('live/stream')
  bo.context.changes.announce(
    bo.did,
    Array.from({ length: MAX_SUBJECTS + 1 }, (_, n) => ({ kind: 'post', id: String(n) })),
  )
  await expect.poll(() => isWide(events)).toBe(true)
})

it('lists no subjects for the events that it replays after Last-Event-ID', async () => {
  const events = await listen('live/stream', { 'last-event-id': '1' })
  await expect.poll(() => isWide(events)).toBe(true)
})

it('lists no subjects after a block', async () => {
  const events = await listen('live/stream')
  await bo.call('people.block', { who: ada.address })
  await expect.poll(() => isWide(events)).toBe(true)
})
