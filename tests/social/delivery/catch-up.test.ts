/** What one round trip repairs between people who are never online together, on simulated time. */
import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { nodeOf } from '../../kit/nodes/prepared-world.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, feedIds, replyTexts } from '../../kit/social/feed.ts'
import { deliveryAt, textsAt } from '../../kit/social/simulated-chats.ts'
import { clientOf, hasPicture, heldAt, picture, prepareVisits, receivers } from '../../kit/social/visiting-friends.ts'
import { DAY } from '../../network/simulator/chance.ts'
import { startTrio } from '../../network/simulator/world.ts'

const { circle, group, direct, post, postPicture, start, startOnline } = await prepareVisits()

it('gives a restored member the revocation, post, own reply and group message that were confirmed after the backup', async () => {
  await using world = await start()
  const { ada, bo, visit, visits } = world
  const revoked = await visit(ada, () => post(ada))
  await visit(bo)
  const restore = await world.backUp(bo)
  const later = await visit(ada, async () => {
    await ada.call('shares.revoke', { share: revoked })
    await ada.call('chats.send', { chat: group, text: 'Tickets are booked' })
    return await postPicture(ada)
  })
  await visit(bo, () => bo.call('feed.reply', { id: later, text: 'Nice' }))
  await visits(ada, bo)
  await restore()
  await visits(bo, ada)
  await visit(bo, async () => {
    expect(await feedIds(bo)).toEqual([later])
    expect(await hasPicture(bo, later)).toBe(true)
    expect(await replyTexts(bo, later)).toEqual(['Nice'])
    expect(await textsAt(bo, group)).toEqual(['Tickets are booked'])
    expect(await heldAt(bo)).toEqual([])
  })
})

it('gets a post and a revocation from a fellow member after 25 days, while the author stays away', async () => {
  await using world = await start()
  const { ada, bo, cy, visit, visits } = world
  const revoked = await visit(ada, () => post(ada))
  const byCy = await visit(cy, () => post(cy))
  await visit(bo)
  const later = await visit(ada, () => ada.call('shares.revoke', { share: revoked }).then(() => postPicture(ada)))
  await visit(cy)
  await world.wait(25 * DAY)
  await visits(bo, cy)
  await visit(bo, async () => {
    expect(await feedIds(bo)).toEqual([later, byCy])
    expect(await hasPicture(bo, later)).toBe(true)
  })
})

it('gets the pins from a fellow member after 25 days, while the owner stays away', async () => {
  await using world = await start()
  const { ada, bo, cy, visit, visits } = world
  const id = await visit(ada, () => post(ada))
  await visit(bo)
  await visit(ada, () => ada.call('feed.pin', { id }))
  expect(await visit(cy, () => cy.call('feed.circle', { circle }))).toMatchObject({ pinned: [{ id }] })
  await world.wait(25 * DAY)
  expect(await visit(bo, () => bo.call('feed.circle', { circle }))).toMatchObject({ pinned: [] })
  await visits(cy)
  expect(await visit(bo, () => bo.call('feed.circle', { circle }))).toMatchObject({ pinned: [{ id }] })
})

it.each(['owner', 'member'])('passes member lists, but no posts, across the %s’s block', async (blocker) => {
  await using world = await start()
  const { ada, bo, cy, di, visit, visits } = world
  const [one, other] = blocker === 'owner' ? [ada, bo] : [bo, ada]
  await visit(one, () => one.call('people.block', { who: other.did }))
  await visit(cy, () => post(cy))
  const restore = await world.backUp(bo)
  await visit(ada, () => ada.call('circles.remove', { circle, who: di.did }))
  bo.mailbox.length = 0
  await restore()
  await visits(bo, ada)
  await visit(bo, async () => {
    expect((await bo.call('circles.get', { circle })).members.map(({ person }) => person.id)).not.toContain(di.did)
    expect([await heldAt(bo), await feedIds(bo)]).toEqual([[], []])
  })
})

it('does not answer a blocked person who shares no circle or group', async () => {
  await using world = await start()
  const { ada, di, visit, visits } = world
  await visit(ada, () =>
    ada.call('circles.remove', { circle, who: di.did }).then(() => ada.call('people.block', { who: di.did })),
  )
  di.mailbox.length = 0
  await visit(di, () => di.call('reconcile.run', {}))
  expect(ada.mailbox).not.toHaveLength(0)
  await visits(ada)
  await di.start()
  const received = new Set<string>()
  nodeOf(di).delivery.extend({ filter: ({ type, direction }) => direction === 'out' || received.add(type).size > 0 })
  await visits(di)
  // The receipt tells the sender that the summary was refused.
  expect([...received]).toEqual(['delivery.receipt'])
})

it('leaves a post with its readers when the author restores a backup from before an exception, and can still revoke it', async () => {
  await using world = await start()
  const { ada, bo, cy, di, visit, visits } = world
  const feeds = async () => [
    await visit(bo, () => feedIds(bo)),
    await visit(cy, () => feedIds(cy)),
    await visit(di, () => feedIds(di)),
  ]
  const share = await visit(ada, () => post(ada))
  const restore = await world.backUp(ada)
  await visit(ada, () => ada.call('shares.edit', { share, policy: { except: [di.did] } }))
  await restore()
  await visits(ada, di, ada, bo, cy, ada)
  expect(await feeds()).toEqual([[share], [share], []])
  await visit(ada, () => ada.call('shares.revoke', { share }))
  expect(await feeds()).toEqual([[], [], []])
})

it('gives a restored member other people’s replies and deletions, and none under a post that is not for them', async () => {
  await using world = await start()
  const { ada, bo, cy, visit, visits } = world
  const id = await visit(ada, () => post(ada))
  const deleted = await visit(cy, () => cy.call('feed.reply', { id, text: 'Oops' }))
  await visit(bo)
  const restore = await world.backUp(bo)
  await visit(cy, () => cy.call('feed.delete-reply', { id: deleted.id }).then(() => cy.call('feed.reply', { id, text: 'Nice' })))
  const later = await visit(ada, async () => {
    const [later, secret] = [await post(ada), await post(ada, { policy: { people: [cy.did] } })]
    await ada.call('feed.reply', { id: later, text: 'One more thing' })
    for (let n = 0; n < 8; n++) await ada.call('feed.reply', { id: secret, text: randomBytes(3000).toString('base64') })
    return later
  })
  await visits(bo, ada)
  await restore()
  await visits(bo, ada)
  expect(Math.max(...bo.mailbox.map(({ length }) => length))).toBeLessThan(8 * 3000)
  expect(await visit(bo, async () => [await replyTexts(bo, id), await replyTexts(bo, later)])).toEqual([
    ['Nice'],
    ['One more thing'],
  ])
})

it('mails a post’s files only once to an invited friend who takes weeks to accept', async () => {
  await using world = await start()
  const { ada, bo, visit, visits, network } = world
  const [circle, id] = await visit(ada, async () => {
    const { id } = await ada.call('circles.create', { name: 'Choir' })
    await ada.call('circles.invite', { circle: id, who: bo.did })
    return [id, await postPicture(ada, { policy: { circles: [id] } })] as const
  })
  const before = network.mailedBytes
  for (const days of [2, 4, 10, 9]) await world.wait(days * DAY).then(() => visits(bo, ada))
  expect(network.mailedBytes - before).toBeLessThan(picture.length)
  await visit(bo, () => bo.call('circles.accept', { circle }))
  expect(await visit(bo, () => hasPicture(bo, id))).toBe(true)
})

it('shows a message and a post as delivered only once their expired files have been sent again', async () => {
  await using world = await start()
  const { ada, bo, visit, network } = world
  const file = randomBytes(400_000)
  const [message, share] = await visit(ada, async () => {
    const { blob } = await clientOf(ada).upload('chats.upload', {}, Readable.from([file]))
    const { id } = await ada.call('chats.send', { chat: direct, text: 'Notes', files: [{ blob, name: 'notes.bin' }] })
    return [id, await postPicture(ada)] as const
  })
  const states = async () => [(await deliveryAt(ada, direct, message))?.state, await receivers(ada, share)]
  await world.wait(10 * DAY)
  await visit(bo)
  const before = network.mailedBytes
  expect(await visit(ada, states)).toEqual(['on-its-way', []])
  expect(network.mailedBytes - before).toBeLessThan(2 * (file.length + picture.length))
  await visit(bo, async () => {
    const { bytes } = await clientOf(bo).download('chats.file', { chat: direct, message, index: 0 })
    expect(file.equals(await buffer(bytes))).toBe(true)
    expect(await hasPicture(bo, share)).toBe(true)
  })
  expect(await visit(ada, states)).toEqual(['delivered', [bo.did]])
})

it('mails a lost message again when the user retries', async () => {
  await using world = await start()
  const { ada, bo, visit } = world
  const id = await visit(ada, () => post(ada))
  bo.mailbox.length = 0
  await visit(ada, () => ada.call('delivery.retry', {}))
  expect(await visit(bo, () => feedIds(bo))).toEqual([id])
})

it('asks when a receipt is a day late, and uploads a large post again only for the member who lost it', async () => {
  await using world = await start()
  const { ada, bo, cy, visit, visits, network } = world
  const id = await visit(ada, () => postPicture(ada))
  await visit(cy)
  for (const { mailbox } of [ada, bo]) mailbox.length = 0
  await world.wait(DAY)
  const before = network.mailedBytes
  await visits(ada, bo, cy)
  expect(await visit(ada, () => receivers(ada, id))).toEqual([cy.did])
  expect(await visit(bo, () => hasPicture(bo, id))).toBe(true)
  expect(network.mailedBytes - before).toBeLessThan(2 * picture.length)
})

it('gets the key of a post from a newer epoch from its author, and asks again when the summary is lost', async () => {
  await using world = await start()
  const { ada, bo, cy, visit, visits } = world
  await visit(ada, () => ada.call('circles.rotate', { circle }))
  bo.mailbox.length = 0
  const id = await visit(cy, () => post(cy))
  expect(await visit(bo, () => feedIds(bo))).toEqual([])
  cy.mailbox.length = 0
  await world.wait(DAY)
  await visits(bo, cy)
  expect(await visit(bo, () => feedIds(bo))).toEqual([id])
})

it('sends no mail between people who have caught up and visit every few days', async () => {
  await using world = await start()
  const { machines, visits, network } = world
  await world.wait(8 * DAY)
  await visits(...machines, ...machines, ...machines)
  const before = network.mailed
  await world.wait(6 * DAY)
  await visits(...machines)
  expect(network.mailed).toBe(before)
})

it('shows a post that was refused during a block as delivered once the friend unblocks, over HTTP', async () => {
  await using ada = await socialNode({ handle: 'ada' })
  await using bo = await socialNode({ handle: 'bo' })
  const policy = { circles: [await circleOf(ada, 'Friends', [bo])] }
  await bo.call('people.block', { who: ada.did })
  const { id } = await ada.call('shares.create', { comment: 'Hello', policy })
  const state = async () => [await feedIds(bo), (await ada.call('shares.get', { share: id })).delivery?.state]
  await settled(ada, bo)
  expect(await state()).toEqual([[], 'failed'])
  await bo.call('people.unblock', { who: ada.did })
  await settled(ada, bo)
  expect(await state()).toEqual([[id], 'delivered'])
})

it('gives a restored member the earlier posts that came with the invitation, and their revocations', async () => {
  await using world = await start()
  const { ada, di, visit, visits } = world
  const restoreBeforeJoining = await world.backUp(di)
  const [circle, kept, revoked] = await visit(ada, async () => {
    const { id } = await ada.call('circles.create', { name: 'Choir' })
    const policy = { circles: [id] }
    const ids = [id, await post(ada, { policy }), await post(ada, { policy })] as const
    await ada.call('circles.invite', { circle: id, who: di.did, earlierPosts: true })
    return ids
  })
  await visit(di, () => di.call('circles.accept', { circle }))
  const restoreAfterJoining = await world.backUp(di)
  await visit(ada, () => ada.call('shares.revoke', { share: revoked }))
  await visits(di, ada)
  for (const restore of [restoreAfterJoining, restoreBeforeJoining]) {
    await restore()
    await visits(di, ada)
    expect(await visit(di, () => feedIds(di))).toEqual([kept])
  }
})

it('shows an invited friend no post that only its author may supply until they accept', async () => {
  await using world = await startOnline()
  const [ada, bo, cy] = world.machines
  const { id: circle } = await ada.call('circles.create', { name: 'Choir' })
  const earlier = await world.publish(ada, 'Earlier', { circles: [circle] })
  await ada.call('circles.invite', { circle, who: bo.did, earlierPosts: true })
  const withException = await world.publish(ada, 'Not for Cy', { circles: [circle], except: [cy.did] })
  await bo.call('reconcile.run', {})
  expect(await feedIds(bo)).toEqual([])
  await bo.call('circles.accept', { circle })
  await world.settle()
  expect(await feedIds(bo)).toEqual([withException, earlier])
})

it('stops while a summary waits for a mailbox that never answers, and does not send that summary', async () => {
  await using world = await startTrio()
  const { ada, bo } = world
  await ada.stop()
  const waiting = Promise.withResolvers()
  nodeOf(bo).delivery.addTransport({
    name: 'silent mailbox',
    mailbox: true,
    reaches: () => false,
    send: async () => undefined,
    collected() {
      waiting.resolve(undefined)
      return new Promise(() => {})
    },
  })
  await bo.call('reconcile.run', {})
  const working = bo.idle()
  await waiting.promise
  await bo.stop()
  await working
  expect([ada.mailbox, bo.errors]).toEqual([[], []])
})

it('shows a reply that was confirmed before its post arrived', async () => {
  await using world = await start()
  const { ada, bo, visit, visits } = world
  const id = await visit(ada, () => postPicture(ada))
  const delayed = bo.mailbox.splice(0)
  await visit(ada, () => ada.call('feed.reply', { id, text: 'One more thing' }))
  await visits(bo)
  bo.mailbox.push(...delayed)
  expect(await visit(bo, () => replyTexts(bo, id))).toEqual(['One more thing'])
})

it('offers a post that came back to its restored author to a member who had already answered without it', async () => {
  await using world = await start()
  const { ada, bo, cy, di, visit, visits } = world
  const restore = await world.backUp(ada)
  const id = await visit(ada, () => post(ada))
  for (const member of [cy, di]) member.mailbox.length = 0
  await visit(bo)
  await restore()
  await visits(ada, cy, di, ada, cy, di, bo, ada, cy, ada)
  expect(await visit(cy, () => feedIds(cy))).toEqual([id])
})

it('takes a circle that was deleted after the backup, and its posts, from a restored member', async () => {
  await using world = await start()
  const { ada, bo, visit, visits } = world
  await visit(ada, () => post(ada))
  await visit(bo)
  const restore = await world.backUp(bo)
  await visit(ada, () => ada.call('circles.delete', { circle }))
  const shown = async () => [(await bo.call('circles.list', {})).items, await feedIds(bo), await heldAt(bo)]
  expect(await visit(bo, shown)).toEqual([[], [], []])
  await visit(ada)
  await restore()
  await visits(bo, ada)
  expect(await visit(bo, shown)).toEqual([[], [], []])
})

it('tells a member of their removal again when both its mail and the owner’s disk were lost', async () => {
  await using world = await start()
  const { ada, bo, cy, visit, visits } = world
  const restore = await world.backUp(ada)
  await visit(ada, () => ada.call('circles.remove', { circle, who: cy.did }))
  cy.mailbox.length = 0
  await restore()
  await visits(ada, bo, ada)
  expect((await visit(cy, () => cy.call('circles.list', {}))).items).toEqual([])
})

it('shows a circle as joining while only a change to its member list has arrived', async () => {
  await using world = await start()
  const { ada, bo, cy, visit } = world
  const { id: circle } = await visit(ada, () => ada.call('circles.create', { name: 'Choir' }))
  await visit(ada, () => ada.call('circles.invite', { circle, who: bo.did }))
  await bo.start()
  nodeOf(bo).delivery.extend({ filter: ({ type }) => type !== 'circle.update' })
  await visit(bo, () => bo.call('circles.accept', { circle }))
  const acceptance = ada.mailbox.splice(0)
  await visit(ada, () => ada.call('circles.invite', { circle, who: cy.did }))
  const id = await visit(ada, () => post(ada, { policy: { circles: [circle] } }))
  const shown = () => visit(bo, () => bo.call('circles.get', { circle }))
  expect(await shown()).toMatchObject({ state: 'joining', role: 'member' })
  ada.mailbox.unshift(...acceptance)
  await visit(ada)
  expect(await shown()).toMatchObject({ state: 'active', role: 'member', memberCount: 2 })
  expect(await visit(bo, () => feedIds(bo))).toEqual([id])
})
