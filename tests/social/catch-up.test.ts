/** What one round trip repairs between people who are never online together, on simulated time. */
import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { inProcessClient } from '../../node-core/bin/client/in-process.ts'
import { noisePicture } from '../kit/network/public-network.ts'
import { nodeOf, prepareWorld } from '../kit/nodes/prepared-world.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { circleOf, feedIds, replyTexts } from '../kit/social/feed.ts'
import { deliveryAt, textsAt } from '../kit/social/simulated-chats.ts'
import { DAY } from '../network/simulator/chance.ts'
import type { Machine } from '../network/simulator/machine.ts'
import { startTrio } from '../network/simulator/world.ts'

/** Ada is friends with the others, who are in her circle. Bo and Cy are also in her group chat. */
const { prepared, start: startCopy } = await prepareWorld(async ({ machines, circleOf, follow, settle }) => {
  const [ada, bo, cy, di] = machines
  for (const friend of [bo, cy, di]) await follow(friend, ada).then(() => follow(ada, friend))
  const circle = await circleOf(ada, 'Friends', [bo, cy, di])
  const { id: group } = await ada.call('chats.create', { name: 'Trip', members: [bo.did, cy.did] })
  const { id: direct } = await ada.call('chats.open', { who: bo.did })
  await settle()
  return { circle, group, direct, phrases: await Promise.all(machines.map(({ call }) => call('account.phrase', {}))) }
})
const { circle, group, direct } = prepared
const clientOf = (machine: Machine) => inProcessClient(nodeOf(machine), machine.did)
const heldAt = async ({ call }: Machine) => (await call('reconcile.status', {})).held
const post = async ({ call }: Machine, more = {}) =>
  (await call('shares.create', { comment: 'Hello', policy: { circles: [circle] }, ...more })).id
const receivers = async ({ call }: Machine, share: string) =>
  (await call('shares.get', { share })).delivery?.received.map(({ id }) => id)
const picture = noisePicture(300)
const postPicture = async (author: Machine, more = {}) =>
  post(author, { ...more, pictures: [await clientOf(author).upload('shares.add-picture', {}, Readable.from([picture]))] })
const hasPicture = async (reader: Machine, id: string) =>
  picture.equals(await buffer((await clientOf(reader).download('posts.file', { post: id, index: 0 })).bytes))

async function start() {
  const world = await startCopy(4, 'off')
  const { machines, visit } = world
  const [ada, bo, cy, di] = machines
  return {
    ...world,
    ada,
    bo,
    cy,
    di,
    async visits(...visitors: Machine[]): Promise<void> {
      for (const machine of visitors) await visit(machine)
    },
    /** Makes a backup, and returns the function that restores it. */
    async backUp(machine: Machine) {
      const image = machine.image()
      await world.wait(1000)
      return () => machine.restore(image, prepared.phrases[machines.indexOf(machine)]?.phrase ?? '')
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await world[Symbol.asyncDispose]()
      expect(machines.flatMap(({ errors }) => errors)).toEqual([])
    },
  }
}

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
  // Only the owner can make the keys that leave Cy out.
  if (witness === 'a member') await visits(ada, bo)
  expect(await visit(di, () => textsAt(di, group))).toEqual(['Back again'])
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
  expect(di.mailbox).toHaveLength(0)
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

it('keeps a restored owner’s hold through a long absence, and takes back a post from a friend who answers after two months', async () => {
  await using world = await start()
  const { ada, bo, visit } = world
  const restore = await world.backUp(ada)
  const lost = await visit(ada, () => post(ada))
  await visit(bo)
  await restore()
  await visit(ada)
  await world.wait(31 * DAY)
  expect(await visit(ada, () => heldAt(ada))).toHaveLength(2)
  await world.wait(31 * DAY)
  expect(await visit(ada, () => heldAt(ada))).toEqual([])
  await visit(bo)
  expect(await visit(ada, () => feedIds(ada))).toEqual([lost])
})

it('sends a held post when the user chooses to, and does not hold an owner whose list nobody else can change', async () => {
  await using world = await start()
  const { ada, bo, visit } = world
  await world.wait(21 * DAY)
  const id = await visit(bo, () => post(bo))
  await visit(bo, () => bo.call('reconcile.resume', { group: circle }))
  expect(await visit(ada, async () => [await feedIds(ada), await heldAt(ada)])).toEqual([[id], []])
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
  await using world = await startCopy()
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
