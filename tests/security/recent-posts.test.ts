import { afterAll, expect, it } from 'vitest'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { type FediverseActor, type Json, startFediverse } from '../kit/social/fediverse.ts'
import { circleOf, feedIds, logLength, publish } from '../kit/social/feed.ts'

const [ada, bo, server, other] = await Promise.all([
  socialNode({ handle: 'ada' }),
  socialNode({ handle: 'bo' }),
  startFediverse(),
  startFediverse(),
])
afterAll(() => Promise.all([ada, bo, server, other].map((one) => one.close())))

async function profileTexts(person: string): Promise<string[]> {
  await ada.call('feed.fetch-recent', { person })
  return (await ada.call('feed.list', { person, limit: 200 })).items.map(({ text }) => text)
}
/** The first page names itself as the next one. */
function setOutbox(actor: FediverseActor, objects: Json[], at = server): void {
  const id = `${at.origin}/outbox/${actor.document.preferredUsername}`
  const first = `${id}?page=1`
  actor.document.outbox = id
  at.documents.set(id, { id, type: 'OrderedCollection', first })
  const orderedItems = objects.map((object) => (object?.actor ? object : actor.activity('Create', object)))
  at.documents.set(first, { id: first, type: 'OrderedCollectionPage', next: first, orderedItems })
}

it('shows an outbox’s old posts on the profile, without touching the feed, the notifications or the log', async () => {
  const dan = server.actor('dan')
  setOutbox(dan, [dan.note('Embedded', { published: '2020-02-01T00:00:00Z' }), dan.note('Named').id])
  await ada.call('people.lookup', { who: dan.address })
  const before = await logLength(ada)
  expect(await profileTexts(dan.id)).toEqual(['Named', 'Embedded'])
  expect([await feedIds(ada), await logLength(ada), (await ada.call('notifications.list', {})).unread]).toEqual([[], before, 0])
  expect((await ada.call('feed.unread', {})).posts).toBe(0)
})

it('skips forged, private and malformed items, replies and boosts', async () => {
  const [eve, neighbour, far] = [server.actor('eve'), server.actor('neighbour'), other.actor('far')]
  const taken = neighbour.note('Theirs')
  setOutbox(neighbour, [taken])
  await profileTexts(neighbour.id)
  setOutbox(eve, [
    neighbour.note('Forged'),
    far.note('Forged'),
    far.note('Elsewhere').id,
    eve.note('Wrong host', { id: `${other.origin}/1` }),
    { ...taken, attributedTo: eve.id },
    eve.note('Private', { to: [`${eve.id}/followers`] }),
    eve.note('Reply', { inReplyTo: taken.id }),
    eve.activity('Announce', eve.note('Boost')),
    null,
    7,
    { type: 'Note' },
    eve.note('Real<script>alert(1)</script>'),
  ])
  expect(await profileTexts(eve.id)).toEqual(['Real'])
  expect([(await feedIds(ada, { person: neighbour.id })).length, await feedIds(ada, { person: far.id })]).toEqual([1, []])
  expect(other.requests).toEqual([])
})

it('reads 20 posts in 22 requests from an endless outbox', async () => {
  const flo = server.actor('flo')
  setOutbox(
    flo,
    Array.from({ length: 500 }, (_, n) => flo.note(`Post ${n}`).id),
  )
  expect(await profileTexts(flo.id)).toHaveLength(20)
  expect(server.requests.filter(({ url }) => /outbox\/flo|flo\/notes/.test(url))).toHaveLength(22)
})

it('refuses an outbox that is too large, on another host or of a blocked person', async () => {
  const [huge, moved, blocked] = [server.actor('huge'), server.actor('moved'), server.actor('blocked')]
  setOutbox(huge, [huge.note('x'.repeat(300_000))])
  setOutbox(moved, [moved.note('Forged')], other)
  setOutbox(blocked, [blocked.note('Unwanted')])
  await ada.call('people.block', { who: blocked.id })
  for (const { id } of [huge, moved, blocked])
    expect(await ada.call('feed.fetch-recent', { person: id })).toEqual({ answered: false })
})

it('follows edits and deletions at the next visit', async () => {
  const gus = server.actor('gus')
  const [edited, deleted, older] = ['Tpyo', 'Regret', 'Older'].map((text) =>
    gus.note(text, { published: new Date(Date.now() - 5000) }),
  )
  setOutbox(gus, [edited, deleted, older])
  expect(await profileTexts(gus.id)).toHaveLength(3)
  server.documents.delete(deleted.id)
  setOutbox(gus, [{ ...edited, content: 'Typo', updated: new Date() }])
  expect((await profileTexts(gus.id)).sort()).toEqual(['Older', 'Typo'])
})

it('shows only the public posts of a VIVIM account, until they are revoked', async () => {
  const share = await publish(bo, 'For all')
  await publish(bo, 'By link', { link: true })
  await publish(bo, 'For the circle', { circles: [await circleOf(bo, 'Few', [])] })
  await publish(bo, 'Not for Ada', { public: true, except: [ada.address] })
  await ada.call('people.lookup', { who: bo.address })
  expect(await profileTexts(bo.did)).toEqual(['For all'])
  await bo.call('shares.revoke', { share })
  await settled(bo, ada)
  expect(await feedIds(ada, { person: bo.did })).toEqual([])
})
