import { expect, it } from 'vitest'
import { nodeOf } from '../../kit/nodes/prepared-world.ts'
import { feedIds } from '../../kit/social/feed.ts'
import { textsAt } from '../../kit/social/simulated-chats.ts'
import { hasPicture, heldAt, prepareVisits } from '../../kit/social/visiting-friends.ts'
import { DAY } from '../../network/simulator/chance.ts'

const { circle, group, post, postPicture, start } = await prepareVisits()

it('ends a restored owner’s holds once members have answered on separate visits, and keeps a later removal and post', async () => {
  await using world = await start()
  const { ada, bo, cy, di, visit, visits } = world
  const restore = await world.backUp(ada)
  const lost = await visit(ada, () => ada.call('circles.remove', { circle, who: di.did }).then(() => postPicture(ada)))
  di.mailbox.length = 0
  await visits(bo, cy)
  await restore()
  const waiting = await visit(ada, () => post(ada))
  await visit(di)
  expect(await visit(ada, () => heldAt(ada))).toMatchObject([{ reason: 'restored' }, { reason: 'restored' }])
  await visits(bo, ada, cy)
  await visit(ada, async () => {
    expect(await heldAt(ada)).toEqual([])
    expect(await hasPicture(ada, lost)).toBe(true)
  })
  expect(await visit(bo, () => feedIds(bo))).toEqual([waiting, lost])
  expect(await visit(di, () => feedIds(di))).toEqual([])
})

it('holds a post after the mail about a removal has expired, and then sends it to the remaining members only', async () => {
  await using world = await start()
  const { ada, bo, cy, di, visit } = world
  await visit(ada, () => ada.call('circles.remove', { circle, who: di.did }))
  await world.wait(6 * DAY)
  await visit(cy)
  await world.wait(19 * DAY)
  const waiting = await visit(bo, () => post(bo))
  // Di has been away too, so her answer is not enough.
  await visit(di)
  expect(await visit(bo, () => heldAt(bo))).toMatchObject([{ id: circle, reason: 'away' }, { id: group }])
  await visit(cy)
  expect(await visit(bo, () => heldAt(bo))).toEqual([])
  expect(await visit(cy, () => feedIds(cy))).toEqual([waiting])
  expect(await visit(di, () => feedIds(di))).toEqual([])
})

it.for(['an absence', 'a restore'])(
  'after %s, does not mail a held post to a member whose removal follows the answer',
  async (cause) => {
    await using world = await start()
    const { ada, bo, cy, di, visit } = world
    await (cause === 'a restore' ? (await world.backUp(bo))() : world.wait(25 * DAY))
    const waiting = await visit(bo, () => post(bo))
    await visit(ada)
    await visit(ada, () => ada.call('circles.remove', { circle, who: di.did }))
    di.mailbox.length = 0
    await visit(bo)
    expect(di.mailbox).toHaveLength(0)
    expect(await visit(cy, () => feedIds(cy))).toEqual([waiting])
  },
)

it('keeps holding a post while only members who also missed a removal have answered', async () => {
  await using world = await start()
  const { ada, bo, cy, di, visit, visits } = world
  await visit(ada, () => ada.call('circles.remove', { circle, who: di.did }))
  await world.wait(25 * DAY)
  const waiting = await visit(bo, () => post(bo))
  await visits(cy, di, bo)
  expect(await visit(di, () => feedIds(di))).toEqual([])
  await visits(ada, bo)
  expect(await visit(cy, () => feedIds(cy))).toEqual([waiting])
})

it('waits for a second answer when the first comes from a removed member who does not know it', async () => {
  await using world = await start()
  const { ada, bo, cy, di, visit, visits } = world
  await visit(ada, () => ada.call('circles.remove', { circle, who: di.did }))
  di.mailbox.length = 0
  await world.wait(6 * DAY)
  await visits(cy, di)
  await world.wait(15 * DAY)
  const waiting = await visit(bo, () => post(bo))
  await visits(di, bo, cy)
  await world.wait(3 * DAY)
  await visit(bo)
  expect([await visit(cy, () => feedIds(cy)), await visit(di, () => feedIds(di))]).toEqual([[waiting], []])
})

it('ends a hold two days after a single member’s answer if nobody contradicts it', async () => {
  await using world = await start()
  const { bo, cy, visit, visits } = world
  await world.wait(6 * DAY)
  await visit(cy)
  await world.wait(15 * DAY)
  await visits(bo, cy, bo)
  await world.wait(2 * DAY)
  expect(await visit(bo, () => heldAt(bo))).toEqual([])
})

it.each(['the owner', 'a member'])('holds a group message after an absence, until %s tells of a removal', async (witness) => {
  await using world = await start()
  const { ada, bo, cy, di, visit, visits } = world
  await visit(ada, () => ada.call('chats.add', { chat: group, who: di.did }))
  await visits(di, ada, bo, cy)
  await visit(ada, () => ada.call('chats.remove', { chat: group, who: cy.did }))
  await world.wait(6 * DAY)
  await visit(di)
  await world.wait(15 * DAY)
  await visit(bo, () => bo.call('chats.send', { chat: group, text: 'Back again' }))
  expect(await visit(cy, () => textsAt(cy, group))).toEqual([])
  await visit(witness === 'the owner' ? ada : di)
  await visit(bo, async () => {
    expect((await heldAt(bo)).map(({ id }) => id)).not.toContain(group)
    expect((await bo.call('chats.get', { chat: group })).members.map(({ id }) => id)).not.toContain(cy.did)
  })
  expect(await visit(di, () => textsAt(di, group))).toEqual(['Back again'])
  expect(await visit(cy, () => textsAt(cy, group))).toEqual([])
})

it('ends a restored owner’s hold 30 days after an absence, and takes back a post from a friend who answers after three months', async () => {
  await using world = await start()
  const { ada, bo, visit } = world
  const restore = await world.backUp(ada)
  const lost = await visit(ada, () => post(ada))
  await visit(bo)
  await restore()
  await visit(ada)
  // The first pause is long enough for the members' answers to expire unread.
  for (const days of [25, 14, 15]) {
    await world.wait(days * DAY)
    expect(await visit(ada, () => heldAt(ada))).toHaveLength(2)
  }
  await world.wait(2 * DAY)
  expect(await visit(ada, () => heldAt(ada))).toEqual([])
  await world.wait(31 * DAY)
  await visit(ada)
  await visit(bo)
  expect(await visit(ada, () => feedIds(ada))).toEqual([lost])
})

it('does not take back a follow that was made and ended after the restore', async () => {
  await using world = await start()
  const { bo, cy, visit } = world
  await (await world.backUp(bo))()
  await visit(bo)
  await visit(bo, () => bo.call('people.follow', { who: cy.did }))
  await visit(cy)
  const answer = bo.mailbox.splice(0)
  await visit(bo, () => bo.call('people.unfollow', { who: cy.did }))
  bo.mailbox.push(...answer)
  expect((await visit(bo, () => bo.call('people.list', {}))).items.map(({ id }) => id)).not.toContain(cy.did)
})

it('sends a held post when the user chooses to, and does not hold an owner whose list nobody else can change', async () => {
  await using world = await start()
  const { ada, bo, visit } = world
  await world.wait(21 * DAY)
  const id = await visit(bo, () => post(bo))
  await visit(bo, () => bo.call('reconcile.resume', { group: circle }))
  expect(await visit(ada, async () => [await feedIds(ada), await heldAt(ada)])).toEqual([[id], []])
})

it('ends a restored owner’s hold on a group when the last answer is from a member whose invitation was lost', async () => {
  await using world = await start()
  const { ada, bo, cy, di, visit, visits } = world
  const { id } = await visit(ada, () => ada.call('chats.create', { name: 'Lunch', members: [bo.did, di.did] }))
  await visits(bo, ada)
  di.mailbox.length = 0
  await (await world.backUp(ada))()
  nodeOf(ada).delivery.extend({ filter: ({ peer, type }) => peer !== di.did || type !== 'chats.update' })
  await visits(ada, bo, cy, di)
  expect(await visit(di, async () => (await di.call('chats.list', {})).items.map((chat) => chat.id))).not.toContain(id)
  expect(await visit(ada, () => heldAt(ada))).toEqual([])
})

it.for(['Send anyway', '30 days'])(
  'keeps a hold when the only answer is from a removed member whose hold ended by %s',
  async (end) => {
    await using world = await start()
    const { ada, bo, cy, di, visit, visits } = world
    await visit(ada, async () => {
      await ada.call('circles.remove', { circle, who: cy.did })
      await ada.call('chats.remove', { chat: group, who: cy.did })
    })
    await world.wait(25 * DAY)
    await visit(cy)
    const listed = await visit(cy, () => cy.call('problems.list', {}))
    expect(listed.items.filter(({ kind }) => kind === 'members-unconfirmed')).toHaveLength(2)
    await (end === '30 days' ? world.wait(31 * DAY) : visit(cy, () => cy.call('reconcile.resume', {})))
    expect(await visit(cy, () => heldAt(cy))).toEqual([])
    const waiting = await visit(bo, () => bo.call('chats.send', { chat: group, text: 'Hello' }).then(() => post(bo)))
    await visits(cy, bo)
    await world.wait(3 * DAY)
    expect(await visit(bo, () => heldAt(bo))).toMatchObject([{ id: circle }, { id: group }])
    expect(await visit(cy, async () => [await feedIds(cy), await textsAt(cy, group)])).toEqual([[], []])
    await visits(ada, bo, di, ada)
    expect(await visit(di, () => feedIds(di))).toEqual([waiting])
  },
)

it('trusts a member who chose Send anyway once they have read their mail for 30 days', async () => {
  await using world = await start()
  const { bo, cy, visit, visits } = world
  await world.wait(25 * DAY)
  await visit(cy, () => cy.call('reconcile.resume', {}))
  for (const days of [15, 16]) await world.wait(days * DAY).then(() => visit(cy))
  await visits(bo, cy, bo)
  await world.wait(3 * DAY)
  expect(await visit(bo, () => heldAt(bo))).toEqual([])
})
