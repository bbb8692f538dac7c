/** Who gets a circle's posts while someone is joining or being removed. Ada owns the circle, Bo is its admin and Cy a member. */
import { expect, it } from 'vitest'
import { parkingLimits } from '../../../node-core/network/delivery/parking.ts'
import { circleRemoving } from '../../../node-core/social/circles/messages.ts'
import { circles, epochKeys } from '../../../node-core/social/circles/store.ts'
import { progresses } from '../../../node-core/social/sharing/store/collections.ts'
import { nodeOf, prepareWorld } from '../../kit/nodes/prepared-world.ts'
import { feedIds, replyTexts } from '../../kit/social/feed.ts'
import type { Machine } from '../../network/simulator/machine.ts'

const { prepared, start } = await prepareWorld(async ({ machines: [ada, bo, cy, di], circleOf, follow, publish, settle }) => {
  await follow(di, ada)
  const circle = await circleOf(ada, 'Family', [bo, cy])
  await ada.call('circles.set-role', { circle, who: bo.did, role: 'admin' })
  await settle()
  const to = { circles: [circle] }
  const { phrase } = await ada.call('account.phrase', {})
  return { circle, to, phrase, adas: await publish(ada, 'Earlier, by Ada', to), bos: await publish(bo, 'Earlier, by Bo', to) }
})
const { circle, to, phrase, adas, bos } = prepared
const recordsOf = (machine: Machine) => nodeOf(machine).context.records(machine.did)

/** Nobody can reach anyone, except through mailboxes. */
async function apart() {
  const world = await start(4)
  for (const [side, machine] of world.machines.entries()) machine.side = side
  return {
    ...world,
    async visit(...machines: Machine[]): Promise<void> {
      await world.settle()
      for (const machine of machines) await world.collect(machine).then(world.settle).then(world.settle)
    },
  }
}

it.each(['in order', 'in reverse'])(
  'gives an invited person the posts and replies since the invitation, when mail comes %s',
  async (order) => {
    await using world = await apart()
    const { machines, visit, publish } = world
    const [ada, , cy, di] = machines
    await ada.call('circles.invite', { circle, who: di.did })
    const first = await publish(ada, 'Welcome', to)
    await ada.call('circles.rotate', { circle })
    await world.settle()
    if (order === 'in reverse') di.mailbox.reverse()
    await visit(cy)
    const seen = await cy.call('circles.get', { circle })
    expect([seen.invitedCount, seen.members.find(({ state }) => state === 'invited')?.person.name]).toEqual([1, 'di'])
    const second = await publish(cy, 'Hello', to)
    await cy.call('feed.reply', { id: second, text: 'One more thing' })
    await visit(di)
    await di.call('circles.accept', { circle })
    await world.settle()
    expect(await feedIds(di)).toEqual([second, first])
    expect(await replyTexts(di, second)).toEqual(['One more thing'])
    expect((await di.call('circles.get', { circle })).members.map(({ person }) => person.name)).toEqual(['ada', 'bo', 'cy', 'di'])
  },
)

it('logs no list, key or post and answers no member before accepting, and replaces the key after declining', async () => {
  await using world = await apart()
  const { machines, visit, publish } = world
  const [ada, , cy, di] = machines
  const { epoch } = await ada.call('circles.invite', { circle, who: di.did })
  await visit(cy)
  const share = await publish(cy, 'Hello', to)
  const mails = cy.mailbox.length
  await visit(di)
  expect([await feedIds(di), await recordsOf(di).all(circles), await recordsOf(di).all(epochKeys)]).toEqual([[], [], []])
  expect(cy.mailbox).toHaveLength(mails)

  await di.call('circles.leave', { circle })
  await visit(ada, cy)
  expect(await cy.call('circles.get', { circle })).toMatchObject({ epoch: epoch + 1, invitedCount: 0 })
  expect((await cy.call('shares.view-as', { share, who: di.did })).decisions.view.allowed).toBe(false)

  await ada.call('circles.invite', { circle, who: di.did })
  await visit(di)
  await di.call('circles.accept', { circle })
  await visit(ada, cy, di)
  expect(await feedIds(di)).toEqual([])
})

it.each([true, false])('parks a newcomer’s post until the owner answers (confirmed: %s)', async (isConfirmed) => {
  await using world = await apart()
  const { machines, visit, publish } = world
  const [ada, , cy, di] = machines
  await ada.call('circles.invite', { circle, who: di.did })
  await visit(di)
  expect(await di.call('circles.accept', { circle })).toMatchObject({ state: 'active', confirmed: false })
  const id = await publish(di, 'Hello all', to)
  await visit(cy)
  expect(await feedIds(cy)).not.toContain(id)
  if (!isConfirmed) await ada.call('circles.remove', { circle, who: di.did })
  ada.mailbox.reverse()
  await visit(ada, cy, di)
  for (const reader of [ada, cy]) expect((await feedIds(reader)).includes(id)).toBe(isConfirmed)
  expect((await di.call('circles.list', {})).items).toMatchObject(isConfirmed ? [{ confirmed: true }] : [])
})

it.each(['owner', 'admin'])('adds only the inviting %s’s own earlier posts on request', async (role) => {
  await using world = await start(4)
  const [ada, bo, , di] = world.machines
  const inviter = role === 'owner' ? ada : bo
  expect(await inviter.call('shares.of-circle', { circle })).toEqual({ count: 1 })
  await inviter.call('circles.invite', { circle, who: di.did, earlierPosts: true })
  await world.settle()
  await di.call('circles.accept', { circle })
  await world.wait(60_000)
  expect(await feedIds(di)).toEqual([role === 'owner' ? adas : bos])

  await ada.call('circles.remove', { circle, who: di.did })
  await world.settle()
  await world.join(ada, circle, di)
  expect(await feedIds(di)).toEqual([])
})

it('sends what an admin posted after inviting someone, once the owner has applied the invitation', async () => {
  await using world = await apart()
  const [ada, bo, , di] = world.machines
  const { waiting } = await bo.call('circles.invite', { circle, who: (await di.call('delivery.invite', {})).link })
  expect(waiting).toMatchObject([{ action: 'invite', person: { id: di.did } }])
  const id = await world.publish(bo, 'Welcome', to)
  await world.visit(ada, bo, di)
  await di.call('circles.accept', { circle })
  await world.settle()
  expect([await feedIds(di), (await bo.call('circles.get', { circle })).waiting]).toEqual([[id], []])
})

it('gives the user of a link the posts since it was made, but none from the time after a removal', async () => {
  await using world = await start(4)
  const [ada, , cy, di] = world.machines
  const [first, second] = [await ada.call('invites.create', { circle }), await ada.call('invites.create', { circle })]
  await world.settle()
  expect(await cy.call('circles.get', { circle })).toMatchObject({ invitedCount: 2, openLinks: 2 })
  const id = await world.publish(cy, 'Hello', to)
  // A post that overtakes the owner's invitation comes from a stranger, and waits for its next copy. So Cy hears of Di later.
  await cy.stop()
  await di.call('invites.accept', { text: first.link })
  await world.settle()
  await cy.start().then(() => world.collect(cy))
  await world.settle()
  expect(await feedIds(di)).toEqual([id])

  await ada.call('circles.remove', { circle, who: di.did })
  await world.publish(ada, 'Without Di', to)
  await di.call('invites.accept', { text: second.link })
  await world.settle().then(world.settle)
  expect(await di.call('circles.get', { circle })).toMatchObject({ state: 'active', openLinks: 0 })
  expect(await feedIds(di)).toEqual([])
})

it('gives a former member who is invited again, but uses an older link, no post from the time between', async () => {
  await using world = await start(4)
  const [ada, , cy] = world.machines
  const { link } = await ada.call('invites.create', { circle })
  await ada.call('circles.remove', { circle, who: cy.did })
  await world.publish(ada, 'Without Cy', to)
  await ada.call('circles.invite', { circle, who: cy.did })
  const id = await world.publish(ada, 'Welcome back', to)
  await cy.call('invites.accept', { text: link })
  await world.settle().then(world.settle)
  expect(await feedIds(cy)).toEqual([id])
})

it('sends the replies along with a post that a person gets later', async () => {
  await using world = await apart()
  const [ada, bo, , di] = world.machines
  await bo.call('feed.reply', { id: adas, text: 'Well put' })
  await world.visit(ada)
  await ada.call('circles.invite', { circle, who: di.did, earlierPosts: true })
  await world.visit(di)
  await di.call('circles.accept', { circle })
  await world.settle()
  expect(await replyTexts(di, adas)).toEqual(['Well put'])
})

it('never lets the posts of an unanswered invitation fill the room for parked messages', async () => {
  await using world = await apart()
  const [ada, , , di] = world.machines
  const { id } = await ada.call('circles.create', { name: 'Busy' })
  await ada.call('circles.invite', { circle: id, who: di.did })
  for (let n = 0; n <= parkingLimits.perSender; n++)
    await ada.call('shares.create', { comment: `Post ${n}`, policy: { circles: [id] } })
  await world.visit(di)
  expect(di.mailbox).toEqual([])
  await di.call('circles.accept', { circle: id })
  await world.visit(ada)
  await world.wait(2 * 86_400_000)
  await world.visit(di, ada, di)
  expect(await feedIds(di)).toHaveLength(parkingLimits.perSender + 1)
})

it('gives a new member the anonymous posts since their invitation', async () => {
  await using world = await start(4)
  const [ada, , , di] = world.machines
  const post = (text: string) => world.settle().then(() => ada.call('anonymous-posts.create', { circle, text }))
  await ada.call('circles.edit', { circle, anonymous: true })
  await post('Before')
  await ada.call('circles.invite', { circle, who: di.did })
  await post('After')
  await di.call('circles.accept', { circle })
  await world.settle()
  expect((await di.call('anonymous-posts.list', { circle })).items).toMatchObject([{ text: 'After' }])
})

it('says why a share reaches nobody', async () => {
  await using world = await start(4)
  const [ada, bo, cy] = world.machines
  const { id } = await ada.call('circles.create', { name: 'Empty' })
  const share = (policy: object, author = ada) => author.call('shares.create', { comment: 'Anyone?', policy })
  const before = await share({ circles: [id] })
  const invite = await ada.call('invites.create', { circle: id })
  const after = await share({ circles: [id] })
  const reasons = () =>
    Promise.all([before, after].map(async (one) => (await ada.call('shares.get', { share: one.id })).noRecipients))
  expect(await reasons()).toEqual(['empty-circle', 'invited'])
  await ada.call('invites.revoke', { id: invite.id })
  expect(await reasons()).toEqual(['empty-circle', 'empty-circle'])
  await ada.call('invites.create', { circle: id, earlierPosts: true })
  expect(await reasons()).toEqual(['invited', 'invited'])
  expect((await share({ ...to, except: [bo.did, cy.did] })).noRecipients).toBe('excluded')
  expect((await share({ public: true }, cy)).noRecipients).toBe('no-followers')
  expect((await share(to)).noRecipients).toBeUndefined()
})

it('says that a share waits for its invite only until the invite expires or is cancelled', async () => {
  await using world = await start(4)
  const [ada] = world.machines
  const empty = await ada.call('circles.create', { name: 'Empty' })
  const invite = (circle?: string) => ada.call('shares.invite', { comment: 'Anyone?', days: 1, circle })
  const [cancelled, unused, withCircle] = [await invite(), await invite(), await invite(empty.id)]
  const reasons = () =>
    Promise.all([cancelled, unused, withCircle].map(async ({ id }) => (await ada.call('shares.get', { share: id })).noRecipients))
  await ada.call('invites.revoke', { id: cancelled.invite.id })
  expect(await reasons()).toEqual(['invite-ended', 'invited', 'invited'])
  await world.wait(2 * 86_400_000)
  expect(await reasons()).toEqual(['invite-ended', 'invite-ended', 'empty-circle'])
})

it('keeps new posts from a member whom an admin removes while the owner is away', async () => {
  await using world = await start(4)
  const [ada, bo, cy, di] = world.machines
  await world.join(ada, circle, di)
  ada.side = 1
  await bo.call('circles.remove', { circle, who: di.did })
  const posts = [await world.publish(bo, 'By the admin', to), await world.publish(cy, 'By a member', to)].reverse()
  const removed = await world.publish(di, 'Still here', to)
  for (const one of [bo, cy]) {
    expect((await one.call('circles.get', { circle })).waiting).toMatchObject([
      { action: 'remove', person: { id: di.did }, by: { id: bo.did } },
    ])
    expect(await feedIds(one)).toEqual([...posts, bos, adas])
  }
  // A member who never heard of the removal has no claim with which to pass the post on.
  const scopes = async () => Object.keys((await recordsOf(bo).get(progresses, posts[1] ?? ''))?.scopes ?? {})
  expect([await feedIds(di), await scopes()]).toEqual([[removed], []])

  ada.side = 0
  await world.collect(ada)
  await world.settle()
  expect(await bo.call('circles.get', { circle })).toMatchObject({ memberCount: 3, waiting: [] })
  expect([await feedIds(cy), await scopes()]).toEqual([[...posts, bos, adas], [circle]])
  await world.join(ada, circle, di)
  const later = await world.publish(bo, 'Back again', to)
  expect((await feedIds(di)).filter((id) => id !== removed)).toEqual([later])
})

it('ignores a notice of removal from a member who may not remove', async () => {
  await using world = await start(4)
  const [ada, bo, cy, di] = world.machines
  await world.join(ada, circle, di)
  const body = { circle, who: di.did, epoch: (await cy.call('circles.get', { circle })).epoch, version: 2 }
  await recordsOf(cy).update((batch) => nodeOf(cy).delivery.send(batch, cy.did, circleRemoving, body, [bo.did]))
  await world.settle()
  const id = await world.publish(bo, 'For all', to)
  expect(await feedIds(di)).toEqual([id])
})

it('does not revive an invitation that was cancelled after the owner’s backup', async () => {
  await using world = await start(4)
  const [ada, , , di] = world.machines
  await ada.call('circles.invite', { circle, who: di.did })
  await world.settle()
  const backup = ada.image()
  await ada.call('circles.remove', { circle, who: di.did })
  await world.settle()
  await ada.restore(backup, phrase)
  await world.wait(60_000)
  const share = await world.publish(ada, 'After the restore', to)
  expect((await ada.call('shares.get', { share })).delivery).toMatchObject({ state: 'delivered', total: 2 })
})
