/** Presence between three nodes. Ada's circles: Work with Bo, and Family with Bo and Cy. */
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest'
import { systemClock } from '../../../node-core/adapters/clock.ts'
import { PRESENCE_EXPIRY_MS } from '../../../node-core/contract/api/social/presence.ts'
import { announce } from '../../../node-core/social/presence/messages.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, logLength } from '../../kit/social/feed.ts'
import { liveOf, tokenOf } from '../../kit/social/realtime.ts'

let ada: SocialNode
let bo: SocialNode
let cy: SocialNode
let work: string
let family: string
beforeAll(async () => {
  ;[ada, bo, cy] = await Promise.all([socialNode({ handle: 'ada' }), socialNode({ handle: 'bo' }), socialNode({ handle: 'cy' })])
  work = await circleOf(ada, 'Work', [bo])
  family = await circleOf(ada, 'Family', [bo, cy])
})
afterEach(() => vi.restoreAllMocks())
afterAll(async () => {
  await Promise.all([ada, bo, cy].map((node) => node.close()))
  expect([ada, bo, cy].flatMap(({ errors }) => errors)).toEqual([])
})

const seenBy = (viewer: SocialNode, person = ada) => viewer.call('presence.get', { did: person.did })
/** Announces `from` to Ada directly. The reply is what Ada's node reveals to them. */
const probe = (from: SocialNode, circle: string, counter = 1, status: 'available' | 'busy' = 'available') =>
  from.delivery.request(from.did, ada.did, announce, { counter, status, device: null, circles: [circle] })
const skip = (milliseconds: number) => vi.spyOn(systemClock, 'now').mockImplementation(() => Date.now() + milliseconds)

it('shows the user’s online status to nobody by default, and only to the circles that the user then chooses', async () => {
  expect(await ada.call('presence.set', {})).toMatchObject({ online: true, status: 'available', circles: [] })
  expect(await probe(bo, work)).toBeNull()

  await ada.call('presence.set', { device: 'mobile', circles: ['work'] })
  await expect.poll(() => seenBy(bo)).toMatchObject({ online: true, device: 'mobile', circles: ['Work'], status: 'available' })
  expect(await probe(cy, family)).toBeNull()
  expect(await seenBy(cy)).toMatchObject({ online: false, lastSeen: null, circles: [], counter: 0 })

  await ada.call('presence.set', { circles: [work, family] })
  await expect.poll(() => seenBy(cy)).toMatchObject({ online: true })
  expect((await probe(cy, family))?.circles).toEqual([family])
  await expect(ada.call('presence.set', { circles: ['Chess'] })).rejects.toMatchObject({ code: 'not-found' })
  expect(await ada.call('presence.settings', {})).toEqual({ status: 'available', circles: [work, family] })
})

it('streams presence changes over SSE and WebSocket, without adding to either account’s event log', async () => {
  const logs = [await logLength(ada), await logLength(bo)]
  const response = await fetch(`${bo.url}/api/v1/presence/stream`, { headers: { authorization: `Bearer ${await tokenOf(bo)}` } })
  using watcher = await liveOf(bo, ['presence'])
  using own = await liveOf(ada)
  own.send('presence', { online: true, status: 'busy' }, 1)
  expect(await own.next()).toMatchObject({ type: 'presence', id: 1, payload: { status: 'busy' } })
  const counters: number[] = []
  for (let status = ''; status !== 'busy';) {
    const { payload } = await watcher.nextOf('presence')
    if (payload.did === ada.did) counters.push(payload.counter)
    status = payload.status
  }
  expect(counters.at(-1)).toBeGreaterThan(counters[0] ?? Infinity)
  let text = ''
  for await (const bytes of response.body ?? []) {
    text += Buffer.from(bytes)
    if (text.includes('"status":"busy"')) break
  }
  expect(text).toContain('event: presence')
  expect([await logLength(ada), await logLength(bo)]).toEqual(logs)
})

it('ignores an out-of-date presence update, and refuses one that is sent to a circle by a non-member', async () => {
  await probe(bo, work, 50, 'busy')
  await probe(bo, work, 49, 'available')
  expect(await seenBy(ada, bo)).toMatchObject({ status: 'busy', counter: 50 })
  await expect(probe(cy, work, 99)).rejects.toMatchObject({ code: 'forbidden' })
})

it('shows an invisible user as offline, also after a restart', async () => {
  expect(await ada.call('presence.set', { status: 'invisible' })).toMatchObject({ status: 'invisible' })
  await expect.poll(() => seenBy(bo)).toMatchObject({ online: false, status: 'offline', device: null })
  const before = await seenBy(bo)
  await ada.stop()
  await ada.start()
  await ada.call('presence.set', { device: 'desktop' })
  expect(await probe(bo, work)).toBeNull()
  expect(await seenBy(bo)).toEqual(before)

  await ada.call('presence.set', { status: 'available' })
  await expect.poll(() => seenBy(bo)).toMatchObject({ online: true, device: 'desktop' })
})

it('streams an offline status to subscribers when a user’s heartbeats stop for longer than the presence timeout', async () => {
  await ada.call('presence.set', { status: 'away' })
  await expect.poll(() => seenBy(bo)).toMatchObject({ status: 'away' })
  const seen = Date.parse((await seenBy(bo)).lastSeen ?? '')
  // As in a cluster, a new process finds the entry in the store. It expires 20 ms later.
  const entry = await bo.context.presence.get(`presence/${bo.did}`, ada.did)
  await bo.stop()
  await bo.start()
  if (entry) await bo.context.presence.put(`presence/${bo.did}`, ada.did, entry, 10 * PRESENCE_EXPIRY_MS)
  const token = await tokenOf(bo)
  const clock = vi.spyOn(systemClock, 'now').mockReturnValue(seen + PRESENCE_EXPIRY_MS - 20)
  using watcher = await liveOf(bo, ['presence'], { token })
  await watcher.nextOf('presence')
  expect((await watcher.nextOf('presence')).payload).toMatchObject({ did: ada.did, status: 'away' })
  clock.mockReturnValue(seen + PRESENCE_EXPIRY_MS)
  expect((await watcher.nextOf('presence')).payload).toMatchObject({ online: false, lastSeen: new Date(seen).toISOString() })
})

it('sends no presence update when a user who had timed out as offline comes back with the status “invisible”', async () => {
  await ada.call('presence.set', { status: 'available' })
  await expect.poll(() => seenBy(cy)).toMatchObject({ status: 'available' })
  const requests = vi.spyOn(ada.delivery, 'request')
  skip(PRESENCE_EXPIRY_MS + 1000)
  await ada.call('presence.set', { status: 'invisible' })
  expect(requests).not.toHaveBeenCalled()
  await ada.call('presence.set', { status: 'available' })
  expect(requests).toHaveBeenCalled()
})

it('shows a user as offline when their WebSocket closes', async () => {
  await ada.call('presence.set', { online: false })
  using own = await liveOf(ada)
  own.send('presence', { status: 'away' })
  await expect.poll(() => seenBy(cy)).toMatchObject({ status: 'away' })
  own.socket.close()
  await expect.poll(() => seenBy(cy)).toMatchObject({ online: false })
})

it('shows a user as offline to a member who was removed from the user’s circle, and to someone who blocks the user', async () => {
  await ada.call('presence.set', { status: 'available' })
  for (const viewer of [bo, cy]) await expect.poll(() => seenBy(viewer)).toMatchObject({ online: true })
  await ada.call('circles.remove', { circle: family, who: cy.did })
  await settled(ada)
  expect(await seenBy(cy)).toMatchObject({ online: false, lastSeen: null })
  await expect(probe(cy, family, 200)).rejects.toMatchObject({ code: 'forbidden' })
  await bo.call('people.block', { who: ada.did })
  expect(await seenBy(bo)).toMatchObject({ online: false, lastSeen: null })
})
