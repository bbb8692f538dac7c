import { readFile } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { afterAll, expect, it, vi } from 'vitest'
import { ownProfile, SELF } from '../../../node-core/social/people/collections.ts'
import {
  acceptMessage,
  followMessage,
  moveMessage,
  profileMessage,
  unfollowMessage,
} from '../../../node-core/social/people/index.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, feedIds, follow, logLength, noticesAbout, publish, send } from '../../kit/social/feed.ts'

const [alice, bob] = await Promise.all([socialNode({ handle: 'alice' }), socialNode({ handle: 'bob' })])
afterAll(async () => {
  await Promise.all([alice.close(), bob.close()])
  expect([...alice.errors, ...bob.errors]).toEqual([])
})
const view = (node: SocialNode, other: SocialNode) => node.call('people.get', { person: other.did })
const requestsOf = async (node: SocialNode) => (await node.call('requests.list', {})).items
async function answerRequest(node: SocialNode, answer: 'accept' | 'decline'): Promise<void> {
  await node.call(`requests.${answer}`, { id: (await requestsOf(node))[0]?.id ?? '' })
  await settled(alice, bob)
}

it('returns a person’s name, bio and picture when that person is looked up by handle@host address or invite link', async () => {
  const picture = await readFile('resources/package/icons/32x32.png')
  const upload = (bytes: Buffer) => alice.client().upload('profile.set-avatar', {}, Readable.from([bytes]))
  await alice.call('profile.set', { name: 'Alice', bio: 'Tea & <b>code</b>' })
  await upload(picture)
  await expect(upload(Buffer.from('<svg/>'))).rejects.toMatchObject({ code: 'unsupported-media-type' })
  await expect(upload(Buffer.alloc(600_000))).rejects.toMatchObject({ code: 'too-large' })
  for (const who of [await alice.invite(), alice.address])
    expect(await bob.call('people.lookup', { who })).toMatchObject({
      id: alice.did,
      handle: alice.address,
      name: 'Alice',
      bio: 'Tea & <b>code</b>',
    })
  const avatarAt = async (node: SocialNode) =>
    buffer((await node.client().download('people.avatar', { person: alice.did })).bytes)
  expect(await avatarAt(bob)).toEqual(await avatarAt(alice))
  await expect(bob.call('people.lookup', { who: `nobody@${alice.host}` })).rejects.toMatchObject({ code: 'not-found' })
  await expect(bob.call('people.follow', { who: bob.address })).rejects.toMatchObject({ code: 'bad-request' })
})

it('shows a person’s handle@host address only when that host confirms it, and otherwise only the handle', async () => {
  const claim = { handle: 'bob@bank.example', name: '\u202eBob', bio: '', updated: Date.now() + 1000 }
  await send(alice, bob, profileMessage, claim)
  expect(await view(bob, alice)).toMatchObject({ handle: 'bobbank.example', name: 'Bob' })

  await alice.call('profile.set', { handle: 'bob' })
  const origin = vi.spyOn(alice.delivery, 'profileUrl').mockReturnValue(bob.url)
  expect((await bob.call('people.lookup', { who: alice.did })).handle).toBe('bob')
  origin.mockRestore()
  await alice.call('profile.set', { handle: 'alice' })
  expect((await bob.call('people.lookup', { who: alice.did })).handle).toBe(alice.address)
})

it('lists a stranger’s share as a request, outside the feed and the event log, until the user accepts the share', async () => {
  const before = await logLength(bob)
  const revoked = await publish(alice, 'never mind', { people: [bob.address] })
  const id = await publish(alice, 'for you', { people: [bob.address] })
  await alice.call('shares.revoke', { share: revoked })
  await settled(alice)
  expect(await requestsOf(bob)).toMatchObject([{ kind: 'share', text: 'for you' }])
  expect([await feedIds(bob), await logLength(bob)]).toEqual([[], before])
  await answerRequest(bob, 'accept')
  expect(await feedIds(bob)).toEqual([id])
})

it('notifies the user when someone follows them, and lowers the follower count again when that person unfollows', async () => {
  const stop = new AbortController()
  const events = alice.client().events('notifications.stream', {}, stop.signal)[Symbol.asyncIterator]()
  expect((await events.next()).value.data.unread).toBe(0)
  await follow(bob, alice)
  expect((await events.next()).value.data).toEqual({ unread: 1, topics: expect.arrayContaining(['people']) })
  stop.abort()
  expect([(await view(bob, alice)).following, (await view(alice, bob)).follower]).toEqual(['accepted', 'accepted'])
  expect(await alice.call('notifications.read', { until: 1 })).toEqual({ unread: 1 })
  await alice.call('notifications.read', {})
  expect(await alice.call('notifications.list', {})).toMatchObject({ unread: 0, items: [{ kind: 'follow', read: true }] })

  await alice.call('profile.set', { name: 'Alice A.' })
  await settled(alice)
  expect((await bob.call('people.list', {})).items).toMatchObject([{ name: 'Alice A.' }])
  await bob.call('people.unfollow', { who: alice.address })
  await settled(bob)
  expect((await alice.call('profile.get', {})).profile?.followers).toBe(0)
})

it('ignores a delayed follow that arrives after the same person’s unfollow, and an acceptance that nobody requested', async () => {
  const accepted = { status: 202, url: alice.url, headers: {}, body: new Uint8Array() }
  using delayed = vi.spyOn(bob.delivery.http, 'request').mockResolvedValueOnce(accepted)
  await send(bob, alice, followMessage, {})
  await send(bob, alice, unfollowMessage, {})
  await alice.delivery.receive(Buffer.from(delayed.mock.calls[0]?.[1].body ?? ''))
  await send(bob, alice, acceptMessage, {})
  expect(await view(alice, bob)).toMatchObject({ follower: 'none', following: 'none' })
})

it('delivers posts to a would-be follower only after the user accepts the follow request', async () => {
  await alice.call('profile.set', { approveFollowers: true })
  await follow(bob, alice)
  expect([(await view(bob, alice)).following, (await view(alice, bob)).follower]).toEqual(['pending', 'pending'])
  const early = await publish(alice, 'too early')
  expect(await feedIds(bob, { person: alice.did })).not.toContain(early)
  await answerRequest(alice, 'decline')
  expect((await view(bob, alice)).following).toBe('none')
  await follow(bob, alice)
  await answerRequest(alice, 'accept')
  const id = await publish(alice, 'welcome')
  expect(await feedIds(bob)).toContain(id)
})

it('does not follow the target of a move that a followed VIVIM account announces', async () => {
  await send(alice, bob, moveMessage, { target: `${alice.url}/users/other` })
  expect((await bob.call('people.list', { relation: 'following' })).items).toMatchObject([{ id: alice.did }])
})

it('hides a muted person’s posts from the feed until that person is unmuted', async () => {
  await bob.call('people.mute', { who: alice.address })
  const id = await publish(alice, 'quietly', { people: [bob.did] })
  expect([await feedIds(bob), await noticesAbout(bob, id)]).toEqual([[], []])
  await bob.call('people.unmute', { who: alice.did })
  expect(await feedIds(bob)).toContain(id)
})

it('removes a follower when the user blocks that person, and ignores that person’s new follows and posts', async () => {
  const id = await publish(bob, 'regretted', { people: [alice.did] })
  expect(await feedIds(alice)).toContain(id)
  await alice.call('people.block', { who: bob.did })
  await settled(alice)
  expect((await view(bob, alice)).following).toBe('none')
  await bob.call('shares.revoke', { share: id })
  await follow(bob, alice)
  await publish(bob, 'unwanted', { people: [alice.did] })
  expect(await alice.call('people.unblock', { who: bob.did })).toMatchObject({ follower: 'none', blocked: false })
  expect([await feedIds(alice, { person: bob.did }), await requestsOf(alice)]).toEqual([[], []])
})

it('closes a report, and keeps the others open', async () => {
  const { id } = await alice.call('reports.create', { who: bob.did, comment: 'kept here' })
  await alice.call('reports.create', { who: bob.did, comment: 'spam' })
  await alice.call('reports.resolve', { id })
  expect((await alice.call('reports.list', {})).items).toMatchObject([
    { comment: 'spam', from: { id: alice.did }, about: { id: bob.did } },
  ])
})

it('refuses to follow anyone before the account has a profile, and to create a profile with a missing or taken handle', async () => {
  const second = alice.client((await alice.call('accounts.create', {})).did)
  await expect(second.call('people.follow', { who: bob.address })).rejects.toMatchObject({ code: 'profile-needed' })
  await expect(second.call('profile.set', { name: 'No handle' })).rejects.toMatchObject({ code: 'bad-request' })
  await expect(second.call('profile.set', { handle: 'ALICE' })).rejects.toMatchObject({ code: 'already-there' })
  expect(await second.call('profile.get', {})).toEqual({ profile: null })
})

it('still resolves a handle to its first holder when an older account on the node syncs a profile with that handle', async () => {
  await using host = await socialNode({ handle: 'operator' })
  const { did } = await host.call('accounts.create', {})
  await host.client(did).call('profile.set', { handle: 'victim' })
  const claimed = Date.now()
  await expect.poll(Date.now).toBeGreaterThan(claimed)
  // A synced profile does not pass through profile.set.
  await host.context.records(host.did).update(async (batch) => {
    const profile = await batch.get(ownProfile, SELF)
    if (profile) batch.put(ownProfile, SELF, { ...profile, handle: 'victim', updated: profile.updated + 1 })
  })
  expect((await host.call('profile.get', {})).profile?.username).toBe('victim')
  expect((await bob.call('people.lookup', { who: `victim@${host.host}` })).id).toBe(did)
})

it('counts only the posts received from a person, and lists only circles in common, when filtering by that person', async () => {
  await using cy = await socialNode({ handle: 'cy' })
  await using di = await socialNode({ handle: 'di' })
  await follow(di, cy)
  await follow(cy, di)
  for (const policy of [{ public: true }, { people: [di.did] }, { link: true }])
    await cy.call('shares.create', { comment: 'Counted', policy })
  await publish(di, 'Not counted')
  await circleOf(di, 'Both', [cy])
  await di.call('circles.invite', { circle: await circleOf(di, 'Only invited', []), who: cy.did })
  await settled(cy, di)
  expect((await di.call('feed.list', { person: cy.did, count: true, limit: 1 })).total).toBe(2)
  expect((await di.call('circles.list', { member: cy.did })).items).toMatchObject([{ name: 'Both' }])
  expect((await cy.call('circles.list', { member: di.did })).items).toMatchObject([{ name: 'Both' }])
})
