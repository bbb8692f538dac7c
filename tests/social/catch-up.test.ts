/** What one round trip repairs between people who are never online together, on simulated time. */
import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { inProcessClient } from '../../node-core/bin/client/in-process.ts'
import { noisePicture } from '../kit/network/public-network.ts'
import { nodeOf, prepareWorld } from '../kit/nodes/prepared-world.ts'
import { feedIds, replyTexts } from '../kit/social/feed.ts'
import { deliveryAt, textsAt } from '../kit/social/simulated-chats.ts'
import { DAY } from '../network/simulator/chance.ts'
import type { Machine } from '../network/simulator/machine.ts'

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
const picture = noisePicture(900)
const postPicture = async (author: Machine) =>
  post(author, { pictures: [await clientOf(author).upload('shares.add-picture', {}, Readable.from([picture]))] })
const hasPicture = async (reader: Machine, id: string) =>
  picture.equals(await buffer((await clientOf(reader).download('posts.file', { post: id, index: 0 })).bytes))

async function start() {
  const world = await startCopy(4)
  const { machines, visit } = world
  const [ada, bo, cy, di] = machines
  for (const machine of machines) await machine.stop()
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
  expect(await visit(bo, () => heldAt(bo))).toMatchObject([{ id: circle, reason: 'away' }])
  await visit(cy)
  expect(await visit(bo, () => heldAt(bo))).toEqual([])
  expect(await visit(cy, () => feedIds(cy))).toEqual([waiting])
  expect(await visit(di, () => feedIds(di))).toEqual([])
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

it('shows a post that was refused during a block as delivered once the friend unblocks, without a command', async () => {
  await using world = await startCopy()
  const [ada, bo] = world.machines
  await bo.call('people.block', { who: ada.did })
  const id = await world.publish(ada, 'Hello', { circles: [circle] })
  expect(await receivers(ada, id)).not.toContain(bo.did)
  await bo.call('people.unblock', { who: ada.did })
  await world.settle()
  expect(await feedIds(bo)).toEqual([id])
  expect(await receivers(ada, id)).toContain(bo.did)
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
