/** Leaving, returning, blocking and deleting in chats, while mail is late or out of order. */
import { expect, it } from 'vitest'
import {
  messageRecords,
  numberRecords,
  numbersKey,
  unsentKey,
  unsentRecords,
} from '../../../node-core/social/messages/collections.ts'
import { messageId } from '../../../node-core/social/messages/wire.ts'
import { deliveryAt, setUpFriends, textsAt } from '../../kit/social/simulated-chats.ts'
import { DAY, HOUR } from '../../network/simulator/chance.ts'
import type { Machine } from '../../network/simulator/machine.ts'

const start = setUpFriends()
const recordsOf = ({ node, did }: Machine) => node?.context.records(did) ?? expect.unreachable('the machine is off')

it.each(['bo', 'ada'] as const)('delivers %s’s last message and deletion when their leaving overtakes both', async (name) => {
  await using world = await start()
  const { ada, bo, cy, group: chat, say, visit, [name]: leaver } = world
  const staying = [ada, bo, cy].filter((one) => one !== leaver)
  const regretted = await say(leaver, chat, 'regretted')
  world.separate()
  await leaver.call('chats.delete-message', { chat, message: regretted, everyone: true })
  const goodbye = await say(leaver, chat, 'goodbye')
  await leaver.call('chats.leave', { chat })
  await world.wait(1000)
  for (let round = 0; round < 4; round++)
    for (const one of [...staying, leaver]) {
      one.mailbox.reverse()
      await visit(one)
    }
  for (const one of staying) expect(await textsAt(one, chat)).toEqual(['', 'goodbye'])
  expect(await deliveryAt(leaver, chat, goodbye)).toMatchObject({ total: 2, delivered: 2 })
})

it('shows an edit and a deletion as pending until an absent member has them, whatever reactions follow', async () => {
  await using world = await start()
  const { ada, bo, cy, group: chat, say } = world
  const [edited, regretted] = [await say(ada, chat, 'At five'), await say(ada, chat, 'regretted')]
  await bo.stop()
  await ada.call('chats.edit', { chat, message: edited, text: 'At seven' })
  await ada.call('chats.delete-message', { chat, message: regretted, everyone: true })
  await cy.call('chats.react', { chat, message: edited, emoji: '👍' })
  await world.wait(1000)
  const pendingAt = async ({ call }: Machine) =>
    (await call('chats.messages', { chat })).items.flatMap(({ pendingChange }) => pendingChange ?? [])
  const pending = { state: 'on-its-way', delivered: 1, outstanding: [{ person: { id: bo.did } }] }
  expect(await pendingAt(ada)).toMatchObject([pending, pending])
  expect(await pendingAt(cy)).toEqual([])
  await world.visit(bo)
  expect(await textsAt(bo, chat)).toEqual(['At seven', ''])
  expect(await pendingAt(ada)).toEqual([])
})

it('sends a deletion after an unblock, although the chat was idle for hours before and during the block', async () => {
  await using world = await start()
  const { bo, cy, group: chat, say, wait } = world
  const message = await say(bo, chat, 'regretted')
  world.separate()
  await wait(2 * HOUR)
  await bo.call('people.block', { who: cy.did })
  await bo.call('chats.delete-message', { chat, message, everyone: true })
  await wait(2 * HOUR)
  await bo.call('people.unblock', { who: cy.did })
  await wait(2 * HOUR)
  await world.visit(cy)
  expect(await textsAt(cy, chat)).toEqual([''])
})

it('deletes a message for a member who left after reading it and was added again', async () => {
  await using world = await start()
  const { ada, bo, cy, group: chat, say } = world
  const message = await say(bo, chat, 'regretted')
  await cy.call('chats.leave', { chat })
  await world.wait(1000)
  await ada.call('chats.add', { chat, who: cy.did })
  await world.wait(1000)
  await bo.call('chats.delete-message', { chat, message, everyone: true })
  await world.wait(1000)
  expect(await textsAt(cy, chat)).toEqual([''])
})

it('sends an unblocked member a deletion from the time of the block, but no edit of a message that was withheld', async () => {
  await using world = await start()
  const { bo, cy, group: chat, say } = world
  const regretted = await say(bo, chat, 'regretted')
  await bo.call('people.block', { who: cy.did })
  const withheld = await say(bo, chat, 'secret')
  await bo.call('chats.delete-message', { chat, message: regretted, everyone: true })
  await bo.call('people.unblock', { who: cy.did })
  await bo.call('chats.edit', { chat, message: withheld, text: 'secret, edited' })
  await world.wait(1000)
  expect(await textsAt(cy, chat)).toEqual([''])
  expect(JSON.stringify(await recordsOf(cy).all(messageRecords))).not.toContain('secret')
})

it.each([
  ['used', 1],
  ['skipped', 500],
])('refuses a removed member’s new message under a number that they %s before', async (_, number) => {
  await using world = await start()
  const { ada, bo, cy, group: chat, say } = world
  const honest = (await recordsOf(bo).get(messageRecords, await say(bo, chat, 'honest'))) ?? expect.unreachable()
  await recordsOf(bo).update((batch) => batch.put(numberRecords, numbersKey(chat, bo.did), [[honest.series ?? '', [[1, 1000]]]]))
  await say(bo, chat, 'far ahead')
  await ada.call('chats.remove', { chat, who: bo.did })
  await world.wait(1000)
  const id = messageId(chat, bo.did, 'late')
  await recordsOf(bo).update((batch) => {
    batch.put(messageRecords, id, { ...honest, id, number, key: 'late', text: 'after the removal', queued: [] })
    batch.put(unsentRecords, unsentKey(id, cy.did), { chat, time: honest.time, message: id, to: cy.did })
  })
  await world.wait(HOUR)
  expect(await textsAt(cy, chat)).toEqual(['honest', 'far ahead'])
  expect((await deliveryAt(bo, chat, id))?.outstanding).toContainEqual(expect.objectContaining({ error: 'not-a-member' }))
})

it('sends what was written during three weeks without a connection once the node is connected again', async () => {
  await using world = await start()
  const { ada, bo, direct, say, visit, network } = world
  world.separate()
  network.hasMailboxes = false
  await say(ada, direct, 'from the cabin')
  for (let day = 0; day < 21; day += 1.5) await world.wait(1.5 * DAY)
  network.hasMailboxes = true
  ada.node?.delivery.retryNow()
  await visit(ada, bo)
  expect(await textsAt(bo, direct)).toEqual(['from the cabin'])
})

it('tells a member of their removal by a new owner when it overtakes the change of owner', async () => {
  await using world = await start()
  const { ada, bo, cy, group: chat, visit } = world
  world.separate()
  await ada.call('chats.leave', { chat })
  await visit(ada, bo)
  await bo.call('chats.remove', { chat, who: cy.did })
  await world.wait(1000)
  cy.mailbox.reverse()
  await visit(cy, bo, cy)
  expect(await cy.call('chats.get', { chat })).toMatchObject({ state: 'removed' })
})

it('hands a group to the next member when the owner and their successor leave at the same time', async () => {
  await using world = await start()
  const { ada, bo, cy, group: chat, visit } = world
  world.separate()
  for (const one of [ada, bo]) await one.call('chats.leave', { chat })
  await visit(ada, bo)
  cy.mailbox.reverse()
  await visit(cy, ada, bo, cy)
  expect(await cy.call('chats.get', { chat })).toMatchObject({ manages: true, members: [] })
})

it('delivers the old and the new owner’s messages to a member and a newcomer who collect their mail in reverse', async () => {
  await using world = await start()
  const { ada, bo, cy, di, group: chat, say, visit } = world
  world.separate()
  await ada.call('chats.add', { chat, who: di.did })
  await say(ada, chat, 'goodbye')
  await ada.call('chats.leave', { chat })
  await world.wait(1000)
  di.mailbox.reverse()
  await visit(di, bo)
  await say(bo, chat, 'my group now')
  cy.mailbox.reverse()
  for (let round = 0; round < 3; round++) await visit(cy, di, bo, ada)
  for (const one of [cy, di]) expect(await textsAt(one, chat)).toEqual(['goodbye', 'my group now'])
})
