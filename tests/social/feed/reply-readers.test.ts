/** The readers of the replies under a private post, when they pass between members, or while contacts catch up. */

import { randomUUID } from 'node:crypto'
import { expect, it } from 'vitest'
import { memberReplyMessage, replyStatement } from '../../../node-core/social/feed/messages.ts'
import { pack, page, pageRequest, unpack } from '../../../node-core/social/reconcile/messages.ts'
import { nodeOf } from '../../kit/nodes/prepared-world.ts'
import { sendDirectly } from '../../kit/social/crafted.ts'
import { replyTexts } from '../../kit/social/feed.ts'
import { prepareVisits } from '../../kit/social/visiting-friends.ts'
import { DAY } from '../../network/simulator/chance.ts'
import type { Machine } from '../../network/simulator/machine.ts'

const { circle, post, start, startOnline } = await prepareVisits()

/** Claims to hold no replies, and counts those that the author supplies. */
async function repliesSuppliedTo(asker: Machine, author: Machine): Promise<number> {
  const summary = pack({
    id: randomUUID(),
    isRestored: false,
    help: [],
    detail: 0,
    holdings: { threads: { from: 0, replies: [] } },
  })
  const { parts } = unpack(page, await nodeOf(asker).delivery.request(asker.did, author.did, pageRequest, summary))
  return parts.filter(([topic]) => topic === 'threads').length
}
async function replyDirectly(writer: Machine, reader: Machine, post: { id: string; author: string }, text: string) {
  const reply = { key: randomUUID(), post, text, published: 1, public: false }
  const proof = await nodeOf(writer).delivery.sign(writer.did, replyStatement, reply)
  expect(await sendDirectly(writer, reader, memberReplyMessage, { post, proof })).toBe('none')
}

it('shows a reply that a member sends directly, unless the reader’s member list is in doubt', async () => {
  await using world = await start()
  const { ada, bo, di, visit, visits } = world
  const id = await visit(ada, () => post(ada))
  await visits(bo, di)
  async function repliesAfter(text: string): Promise<string[]> {
    await di.start()
    const shown = await visit(bo, () => replyDirectly(di, bo, { id, author: ada.did }, text).then(() => replyTexts(bo, id)))
    await di.stop()
    return shown
  }
  expect(await repliesAfter('As a member')).toEqual(['As a member'])
  await visit(ada, () => ada.call('circles.remove', { circle, who: di.did }))
  await world.wait(25 * DAY)
  expect(await repliesAfter('After the removal')).toEqual(['As a member'])
})

it('supplies no replies to a member while the author’s member list is in doubt', async () => {
  await using world = await start()
  const { ada, bo, di, visit } = world
  const id = await visit(bo, () => post(bo))
  await visit(bo, () => bo.call('feed.reply', { id, text: 'Secret' }))
  await di.start()
  expect(await visit(bo, () => repliesSuppliedTo(di, bo))).toBe(1)
  await di.stop()
  await visit(ada, () => ada.call('circles.remove', { circle, who: di.did }))
  await world.wait(25 * DAY)
  await di.start()
  expect(await visit(bo, () => repliesSuppliedTo(di, bo))).toBe(0)
})

it('supplies no reply whose writer the author has blocked', async () => {
  await using world = await startOnline(3)
  const [ada, bo, cy] = world.machines
  const id = await world.publish(ada, 'Hello', { circles: [circle] })
  await bo.call('feed.reply', { id, text: 'Rude' })
  await world.settle()
  expect(await repliesSuppliedTo(cy, ada)).toBe(1)
  await ada.call('people.block', { who: bo.did })
  expect(await repliesSuppliedTo(cy, ada)).toBe(0)
})

it('supplies no replies under a post whose views are used up', async () => {
  await using world = await startOnline(3)
  const [ada, bo, cy] = world.machines
  const id = await world.publish(ada, 'Once', { circles: [circle], maxViews: 1 })
  await ada.call('feed.reply', { id, text: 'Secret' })
  await world.settle()
  expect(await repliesSuppliedTo(cy, ada)).toBe(1)
  await bo.call('posts.open', { post: id })
  expect(await repliesSuppliedTo(cy, ada)).toBe(0)
})
