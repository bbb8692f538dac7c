/** Pins and edits of replies between people who are never online together, on simulated time. */
import { randomUUID } from 'node:crypto'
import { expect, it } from 'vitest'
import { pack, page, pageRequest, unpack } from '../../../node-core/social/reconcile/messages.ts'
import { nodeOf } from '../../kit/nodes/prepared-world.ts'
import { prepareVisits } from '../../kit/social/visiting-friends.ts'
import { DAY } from '../../network/simulator/chance.ts'

const { circle, post, start, startOnline } = await prepareVisits()

it('catches up on a pin, an unpin and an edit after their mail has expired', async () => {
  await using world = await start()
  const { ada, bo, cy, visit, visits } = world
  const [decided, undone] = await visit(ada, async () => [await post(ada), await post(ada)])
  const [edited, unpinned] = await visit(bo, async () => [
    await bo.call('feed.reply', { id: decided, text: 'Monday' }),
    await bo.call('feed.reply', { id: undone, text: 'Friday' }),
  ])
  await visit(ada, () => ada.call('feed.pin-reply', { id: unpinned.id }))
  const outcomes = () =>
    visit(cy, async () => {
      const { items } = await cy.call('feed.list', {})
      return [undone, decided].map((id) => items.find((item) => item.id === id).outcome?.text)
    })
  expect(await outcomes()).toEqual(['Friday', undefined])

  await visit(bo, () => bo.call('feed.edit-reply', { id: edited.id, text: 'Tuesday' }))
  await visit(ada, async () => {
    await ada.call('feed.pin-reply', { id: edited.id, text: 'Tuesday' })
    await ada.call('feed.unpin-reply', { id: unpinned.id })
  })
  await world.wait(25 * DAY)
  expect(await outcomes()).toEqual(['Friday', undefined])
  await visits(ada)
  expect(await outcomes()).toEqual([undefined, 'Tuesday'])
})

it('supplies a pin only to a reader whose node supports pins and lacks this pin', async () => {
  await using world = await startOnline(3)
  const [ada, bo, cy] = world.machines
  const id = await world.publish(ada, 'Hello', { circles: [circle] })
  const reply = await bo.call('feed.reply', { id, text: 'Monday' })
  await world.settle()
  await ada.call('feed.pin-reply', { id: reply.id })
  async function supplied(held) {
    const holdings = { threads: { from: 0, replies: [], ...held } }
    const summary = pack({ id: randomUUID(), isRestored: false, help: [], detail: 0, holdings })
    const { parts } = unpack(page, await nodeOf(cy).delivery.request(cy.did, ada.did, pageRequest, summary))
    return parts.filter(([topic]) => topic === 'threads').length
  }
  expect(await supplied({ outcomes: [] })).toBe(2)
  expect(await supplied({ outcomes: [[id.slice(-12), Number.MAX_SAFE_INTEGER]] })).toBe(1)
  expect(await supplied({})).toBe(1)
  await ada.call('people.block', { who: bo.did })
  expect(await supplied({ outcomes: [] })).toBe(0)
})
