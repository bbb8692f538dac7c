/** An account whose quota is nearly used up: other people can add nothing, and everyone can still take things back. */
import { randomBytes } from 'node:crypto'
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { didOf } from '../../../node-core/crypto/ed25519.ts'
import { usageOf } from '../../../node-core/log/quota.ts'
import { createParking, NO_ROOM, parkingLimits } from '../../../node-core/network/delivery/parking.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { befriend, soon, withChats } from '../../kit/social/chats.ts'
import { circleOf, feedIds, joinCircle, publish, replyTexts } from '../../kit/social/feed.ts'
import { newKey } from '../../kit/social/strangers.ts'

const all = await Promise.all(['ada', 'bo', 'cy', 'di'].map((handle) => socialNode({ handle }).then(withChats)))
const [ada, bo, cy, di] = all as [(typeof all)[0], (typeof all)[0], (typeof all)[0], (typeof all)[0]]
beforeAll(async () => {
  await befriend(...all)
  await settled(...all)
})
afterAll(() => Promise.all(all.map((node) => node.close())))
afterEach(async () => {
  await makeRoom()
  expect(ada.errors).toEqual([])
})

const used = async () => (await usageOf(ada.context.reader, ada.context.accountOf(ada.did).id)).used
/** Leaves Ada 4% of her quota, and returns what she uses. Files stand in for a library, so that 4% is room for many messages. */
async function fillQuota(): Promise<number> {
  await settled(...all)
  await ada.context.writer.execute([{ sql: 'UPDATE account SET files = 96000000, quota = 100000000', parameters: [] }])
  return await used()
}
async function makeRoom(): Promise<void> {
  await ada.call('account.set-quota', { quota: null })
  ada.delivery.unpark(ada.did, NO_ROOM)
  await ada.node.idle()
  for (const node of all) await node.call('delivery.retry', {})
  await settled(...all)
}
/** Waits until every message has been offered to its recipient. Parked ones are on their way. */
async function offered(): Promise<void> {
  for (const node of [...all, ...all]) await node.node.idle()
}
async function membersAt(node: SocialNode, circle: string): Promise<string[]> {
  const { members } = await node.call('circles.get', { circle })
  return members
    .flatMap(({ person: { id }, role }) =>
      id === ada.did || role === 'owner' ? [] : `${id === cy.did ? 'cy' : id === di.did ? 'di' : 'bo'} ${role}`,
    )
    .sort()
}

it('applies a circle’s member removals, but stores no new keys or promotions, while the user is over storage quota', async () => {
  const circle = await circleOf(bo, 'Busy', [ada, cy, di])
  await settled(...all)
  const post = await publish(ada, 'For the circle', { circles: [circle] })
  const before = await fillQuota()
  for (let n = 0; n < 3; n++) await bo.call('circles.rotate', { circle })
  await bo.call('circles.set-role', { circle, who: di.did, role: 'admin' })
  await offered()
  expect(await used()).toBe(before)

  for (const node of [cy, di]) {
    expect(await feedIds(node)).toContain(post)
    await bo.call('circles.remove', { circle, who: node.did })
    await offered()
    expect(await membersAt(ada, circle)).toEqual(node === cy ? ['di member'] : [])
    expect(await feedIds(node)).not.toContain(post)
  }
  await makeRoom()
  await joinCircle(bo, circle, cy)
  await settled(...all)
  expect(await membersAt(ada, circle)).toEqual(['cy member'])
})

it('applies an admin’s demotions and removals, but not invitations or promotions, when a circle’s owner is over quota', async () => {
  const circle = await circleOf(ada, 'Owned', [bo, cy])
  await ada.call('circles.set-role', { circle, who: bo.did, role: 'admin' })
  const before = await fillQuota()
  await bo.call('circles.invite', { circle, who: di.did })
  await bo.call('circles.set-role', { circle, who: cy.did, role: 'moderator' })
  await offered()
  expect(await used()).toBe(before)
  await bo.call('circles.set-role', { circle, who: cy.did, role: 'viewer' })
  await offered()
  expect(await membersAt(ada, circle)).toEqual(['bo admin', 'cy viewer'])
  await bo.call('circles.remove', { circle, who: cy.did })
  await bo.call('circles.leave', { circle })
  await offered()
  expect(await membersAt(ada, circle)).toEqual([])
  await makeRoom()
  expect(await membersAt(ada, circle)).toEqual([])
})

it('defers incoming chat messages and renames, but not deletions and member removals, while the user is over quota', async () => {
  const { id: chat } = await bo.call('chats.create', { name: 'Trip', members: [ada.did, cy.did] })
  await settled(...all)
  const { id: message } = await bo.say(chat, 'Regrettable')
  await ada.sees(chat, 'Regrettable')
  const before = await fillQuota()
  await bo.say(chat, 'Later')
  await bo.call('chats.rename', { chat, name: 'Voyage' })
  await offered()
  expect(await used()).toBe(before)
  await bo.call('chats.delete-message', { chat, message, everyone: true })
  await bo.call('chats.remove', { chat, who: cy.did })
  await offered()
  expect(await ada.texts(chat)).not.toContain('Regrettable')
  expect(await ada.call('chats.get', { chat })).toMatchObject({ name: 'Trip', members: [{ id: bo.did }] })
  await makeRoom()
  await ada.seesLast(chat, 'Later')
  expect(await ada.call('chats.get', { chat })).toMatchObject({ name: 'Voyage', members: [{ id: bo.did }] })
})

it('records a person’s withdrawal of consent to a share, but no later answers, when the share’s author is over quota', async () => {
  const share = await publish(ada, 'About Bo', { people: [cy.did] }, { stakeholders: [bo.did], rule: 'unanimous' })
  await bo.call('consents.answer', { share, answer: 'granted' })
  await fillQuota()
  expect(await feedIds(cy)).toContain(share)
  await bo.call('consents.answer', { share, answer: 'withdrawn' })
  await offered()
  expect(await feedIds(cy)).not.toContain(share)
  for (const answer of ['granted', 'withdrawn', 'objected'] as const) await bo.call('consents.answer', { share, answer })
  await offered()
  expect((await ada.call('shares.get', { share })).history.map(({ answer }) => answer)).toEqual(['granted', 'withdrawn'])
})

it('applies an incoming share revocation and reply deletion even when the user is over storage quota', async () => {
  const [kept, revoked] = [
    await publish(bo, 'Kept', { people: [ada.did, cy.did] }),
    await publish(bo, 'Gone', { people: [ada.did] }),
  ]
  const reply = await cy.call('feed.reply', { id: kept, text: 'Hasty' })
  await settled(...all)
  expect(await replyTexts(ada, kept)).toEqual(['Hasty'])
  await fillQuota()
  await cy.call('feed.delete-reply', { id: reply.id })
  await bo.call('shares.revoke', { share: revoked })
  await settled(...all)
  // Opening the thread would fetch the deletion.
  expect((await ada.call('feed.list', {})).items.find(({ id }) => id === kept)?.replies).toBe(0)
  expect(await feedIds(ada)).not.toContain(revoked)
})

it('applies the user’s removal from a circle when the user is over quota and the queue of deferred messages is full', async () => {
  const circle = await circleOf(di, 'Flood', [ada])
  await fillQuota()
  const tasks = ada.context.scheduler.scope('test')
  const { park } = createParking(ada.context, { tasks, handle: async () => {}, finished() {} })
  for (let n = 0; n < parkingLimits.perSender; n++) {
    const payload = { id: String(n), type: 'test.unknown', time: Date.now(), body: new Uint8Array([0]) }
    await park(ada.did, { from: di.did, reason: NO_ROOM, payload })
  }
  await di.call('circles.rotate', { circle })
  await di.call('circles.remove', { circle, who: ada.did })
  await expect.poll(async () => (await ada.call('circles.list', {})).items.map(({ id }) => id), soon).not.toContain(circle)
})

it('lets an account over its quota revoke a device or an invite, restrict its settings, and leave circles and chats', async () => {
  const [own, joined] = [await circleOf(ada, 'Mine', [bo]), await circleOf(bo, 'Theirs', [ada])]
  const { id: chat } = await ada.call('chats.create', { name: 'Lunch', members: [bo.did, cy.did] })
  await settled(...all)
  const { id: message } = await ada.say(chat, 'Oops')
  const device = didOf(newKey())
  await ada.call('devices.grant', {
    device,
    name: 'Lost phone',
    kind: 'phone',
    capabilities: ['read'],
    encryption: randomBytes(32).toString('base64url'),
  })
  const invite = await ada.call('invites.create', {})
  await settled(...all)
  await ada.call('account.set-quota', { quota: 1 })
  await ada.call('devices.revoke', { device })
  await ada.call('invites.revoke', { id: invite.id })
  await ada.call('circles.edit', { circle: own, visibility: 'secret' })
  await ada.call('circles.set-role', { circle: own, who: bo.did, role: 'viewer' })
  await ada.call('circles.delete', { circle: own })
  await ada.call('circles.leave', { circle: joined })
  await ada.call('chats.delete-message', { chat, message, everyone: true })
  await ada.call('chats.remove', { chat, who: cy.did })
  await offered()
  await ada.call('chats.leave', { chat })
  await ada.call('people.mute', { who: di.did })
  await ada.call('people.remove-follower', { who: di.did })
  await ada.call('shares.set-words', { words: ['Initech'] })
  await cy.stop()
  await ada.call('profile.set', { approveFollowers: true })
  await ada.node.idle()
  await cy.start()
  expect(await bo.texts(chat)).not.toContain('Oops')
  expect((await bo.call('circles.list', {})).items.map(({ id }) => id)).not.toContain(own)
  expect((await bo.call('circles.get', { circle: joined })).members).toHaveLength(1)
})
