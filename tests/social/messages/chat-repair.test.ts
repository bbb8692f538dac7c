/** Chats across absences, wrong clocks and lost mail. "Delivered" must be true throughout. */
import { describe, expect, it } from 'vitest'
import { receiptMessage } from '../../../node-core/network/delivery/receipts.ts'
import { messageRecords, numberRecords, numbersKey } from '../../../node-core/social/messages/collections.ts'
import { createSessions } from '../../../node-core/social/messages/sessions.ts'
import { resendMessage } from '../../../node-core/social/messages/wire.ts'
import { deliveryAt, setUpFriends, textsAt } from '../../kit/social/simulated-chats.ts'
import { DAY, HOUR } from '../../network/simulator/chance.ts'
import type { Machine } from '../../network/simulator/machine.ts'

const start = setUpFriends()
const nodeOf = ({ node }: Machine) => node ?? expect.unreachable('the machine is off')
const recordsOf = (machine: Machine) => nodeOf(machine).context.records(machine.did)
const sendRaw = (from: Machine, kind: typeof resendMessage | typeof receiptMessage, body: object, to: Machine) =>
  recordsOf(from).update((batch) => nodeOf(from).delivery.send(batch, from.did, kind as never, body, [to.did]))

it('stores a message that was written before the user deleted the chat, but arrives afterwards', async () => {
  await using world = await start()
  const { ada, bo, direct, say, visit } = world
  await say(ada, direct, 'old')
  world.separate()
  const unseen = await say(ada, direct, 'unseen')
  await bo.call('chats.delete', { chat: direct })
  await visit(bo, ada)
  expect(await textsAt(bo, direct)).toEqual(['unseen'])
  expect(await deliveryAt(ada, direct, unseen)).toMatchObject({ state: 'delivered' })
})

it('keeps answers after their questions, and a deleted chat open, after one message was written with the clock a day ahead', async () => {
  await using world = await start()
  const { ada, bo, direct, say } = world
  ada.skew = DAY
  await say(ada, direct, 'from tomorrow')
  ada.skew = 0
  await world.wait(60_000)
  expect(await textsAt(bo, direct)).toEqual(['from tomorrow'])
  const texts = ['from tomorrow', 'question', 'answer', 'second question', 'second answer']
  for (const [n, text] of texts.slice(1).entries()) await say(n % 2 ? bo : ada, direct, text)
  for (const one of [ada, bo]) expect(await textsAt(one, direct)).toEqual(texts)
  await ada.call('chats.delete', { chat: direct })
  await say(bo, direct, 'new')
  expect(await textsAt(ada, direct)).toEqual(['new'])
})

it.each([
  ['is heard from', false],
  ['is heard from through a mailbox that has dropped everything', true],
  ['is retried by hand', false],
])('delivers messages and a deletion to a friend who was away for 40 days and %s', async (how, hasMailboxes) => {
  await using world = await start()
  const { ada, bo, direct, say, visit, network } = world
  network.hasMailboxes = hasMailboxes
  const regretted = await say(ada, direct, 'regretted')
  await bo.stop()
  const missed = await say(ada, direct, 'missed')
  await ada.call('chats.delete-message', { chat: direct, message: regretted, everyone: true })
  for (const days of [8, 7]) await world.wait(days * DAY)
  for (let n = 0; n < 12; n++) await world.wait(2 * HOUR)
  expect(await deliveryAt(ada, direct, missed)).toMatchObject({ overdue: true, delivered: 0 })
  // A deletion is sent both inside and outside the chat's encryption.
  expect(await ada.call('delivery.status', {})).toMatchObject({ pending: 0, overdue: 3, failed: 0 })
  const sent = new Set<string>()
  ada.node?.delivery.extend({ filter: ({ peer, type }) => peer !== bo.did || sent.add(type).size > 0 })
  for (const days of [12, 12]) await world.wait(days * DAY)
  expect(sent).not.toContain('chats.data')

  if (hasMailboxes) world.separate()
  if (how === 'is retried by hand') {
    bo.side = 1
    await visit(bo)
    bo.side = 0
    await ada.call('delivery.retry', {})
  }
  await visit(bo, ada, bo, ada)
  expect(await textsAt(bo, direct)).toEqual(['', 'missed'])
  expect(await deliveryAt(ada, direct, missed)).toMatchObject({ state: 'delivered' })
})

it.each([0, 3])(
  'gives an absent member what a friend wrote before being removed, with %i more key changes in between',
  async (changes) => {
    await using world = await start()
    const { ada, bo, cy, di, group: chat, say, visit } = world
    await cy.stop()
    await ada.call('chats.add', { chat, who: di.did })
    await world.wait(1000)
    const before = cy.mailbox.length
    const id = await say(bo, chat, 'from Bo')
    const fromBo = cy.mailbox.splice(before)
    await ada.call('chats.remove', { chat, who: bo.did })
    for (let n = 0; n < changes; n++) {
      await ada.call(n % 2 ? 'chats.add' : 'chats.remove', { chat, who: di.did })
      await world.wait(1000)
    }
    await world.wait(1000)
    expect(await deliveryAt(bo, chat, id)).toMatchObject({ total: 3, delivered: 2 })
    world.separate()
    cy.mailbox.push(...fromBo)
    await visit(cy, bo, cy, bo)
    expect(await textsAt(cy, chat)).toEqual(['from Bo'])
    expect(await deliveryAt(bo, chat, id)).toMatchObject({ total: 3, delivered: 3 })
  },
)

it('does not confirm a message that it cannot decrypt while the group’s owner is off', async () => {
  await using world = await start()
  const { ada, bo, cy, di, group: chat, say, visit } = world
  await cy.stop()
  await ada.call('chats.add', { chat, who: di.did })
  await world.wait(1000)
  await ada.stop()
  const commits = cy.mailbox.splice(0)
  await visit(cy)
  const id = await say(bo, chat, 'with the new keys')
  expect(await deliveryAt(bo, chat, id)).toMatchObject({ total: 3, delivered: 1 })
  cy.mailbox.push(...commits)
  await visit(cy)
  expect(await textsAt(cy, chat)).toEqual(['with the new keys'])
  expect(await deliveryAt(bo, chat, id)).toMatchObject({ total: 3, delivered: 2 })
})

it('still shows a message as waiting after 40 days if a member has neither joined nor a valid prekey, and sends it when they join', async () => {
  await using world = await start()
  const { ada, bo, di, group: chat, say, visit } = world
  await di.stop()
  for (let week = 0; week < 5; week++) await world.wait(6.5 * DAY)
  await ada.call('chats.add', { chat, who: di.did })
  await world.wait(1000)
  const id = await say(bo, chat, 'welcome')
  for (const pause of [40 * DAY, 2 * HOUR]) await world.wait(pause)
  expect(await deliveryAt(bo, chat, id)).toMatchObject({ state: 'waiting', overdue: true, total: 3, delivered: 2 })
  await visit(di, di)
  expect(await textsAt(di, chat)).toEqual(['welcome'])
  expect(await deliveryAt(bo, chat, id)).toMatchObject({ state: 'delivered', total: 3 })
})

it('sends a newcomer what a member wrote before hearing of them, but nothing earlier, even from a fast clock', async () => {
  await using world = await start()
  const { ada, bo, di, group: chat, say, visit } = world
  bo.skew = HOUR / 2
  const earlier = await say(bo, chat, 'before Di')
  bo.side = 1
  await ada.call('chats.add', { chat, who: di.did })
  await world.wait(1000)
  const id = await say(bo, chat, 'after Di')
  await visit(bo)
  await bo.call('chats.edit', { chat, message: earlier, text: 'edited before Di' })
  await visit(di, ada, world.cy, bo, di, bo)
  expect(await textsAt(di, chat)).toEqual(['after Di'])
  expect(JSON.stringify(await recordsOf(di).all(messageRecords))).not.toContain('before Di')
  expect(await deliveryAt(bo, chat, id)).toMatchObject({ total: 3, delivered: 3 })
})

it('queues a message to an invite link’s owner while the clock is slow, and delivers it once the clock is right', async () => {
  await using world = await start()
  const { ada, bo, say } = world
  const { link } = await bo.call('delivery.invite', {})
  ada.skew = -DAY
  const { id: chat } = await ada.call('chats.open', { who: link })
  const id = await say(ada, chat, 'from yesterday')
  ada.skew = 0
  await world.wait(60_000)
  expect(await textsAt(bo, chat)).toEqual(['from yesterday'])
  expect(await deliveryAt(ada, chat, id)).toMatchObject({ state: 'delivered' })
})

it('recovers lost messages, edits and reactions after a restore through mailboxes alone, and then sends nothing more', async () => {
  await using world = await start()
  const { ada, bo, cy, di, direct: chat, say, visit, network } = world
  const first = await say(ada, chat, 'first')
  const backup = bo.image()
  await say(ada, chat, 'second')
  await ada.call('chats.edit', { chat, message: first, text: 'first, edited' })
  await ada.call('chats.react', { chat, message: first, emoji: '👍' })
  await world.wait(1000)
  world.separate()
  await bo.restore(backup, world.phraseOf(bo))
  for (let round = 0; round < 4; round++) await visit(bo, ada, cy, di)
  const { items } = await bo.call('chats.messages', { chat })
  expect(items).toMatchObject([{ text: 'second' }, { text: 'first, edited', reactions: [{ emoji: '👍' }] }])
  const { mailed } = network
  for (const pause of [HOUR, DAY, 3 * DAY]) await world.wait(pause)
  expect(network.mailed).toBe(mailed)
})

it('asks for a message when a later one shows a gap, and confirms a whole mailbox with one receipt', async () => {
  await using world = await start()
  const { ada, bo, direct, say, visit } = world
  world.separate()
  for (const text of ['one', 'two', 'three', 'four']) await say(ada, direct, text)
  bo.mailbox.splice(1, 1)
  await world.collect(bo)
  await world.wait(1000)
  expect(ada.mailbox).toHaveLength(1)
  await visit(bo, ada, bo)
  expect(await textsAt(bo, direct)).toEqual(['one', 'two', 'three', 'four'])
})

it('reports when a contact was last heard from by the date of their mail, also after a restart', async () => {
  await using world = await start()
  const { ada, bo, direct: chat, say, visit } = world
  world.separate()
  await world.wait(DAY)
  const { time } = await ada.call('chats.send', { chat, text: 'hello' })
  await world.wait(0)
  await ada.stop()
  await world.wait(DAY)
  await visit(bo)
  await bo.stop()
  await visit(bo)
  await say(bo, chat, 'no answer')
  expect(await bo.call('chats.get', { chat })).toMatchObject({ lastHeard: time })
  expect(await bo.call('people.get', { person: ada.did })).toMatchObject({ lastHeard: time })
})

describe('bad input', () => {
  it('ignores a receipt from someone else, and a recipient’s receipt for another message', async () => {
    await using world = await start()
    const { ada, bo, cy, direct, say, visit } = world
    world.separate()
    const id = await say(ada, direct, 'unread')
    const [queued] = (await recordsOf(ada).get(messageRecords, id))?.queued ?? []
    await sendRaw(cy, receiptMessage, { results: [{ id: queued }] }, ada)
    await sendRaw(bo, receiptMessage, { results: [{ id }, { id: 'a'.repeat(26) }] }, ada)
    await world.wait(1000)
    await visit(ada)
    expect(await deliveryAt(ada, direct, id)).toMatchObject({ state: 'on-its-way', delivered: 0 })
    await visit(bo, ada)
    expect(await deliveryAt(ada, direct, id)).toMatchObject({ state: 'delivered' })
  })

  it('keeps a group working and in order after a member sends the highest possible number and order', async () => {
    await using world = await start()
    const { ada, bo, cy, group: chat, say, visit } = world
    const own = await recordsOf(bo).get(messageRecords, await say(bo, chat, 'honest'))
    if (!own?.series) expect.unreachable('the message has no series')
    const { series } = own
    await recordsOf(bo).update((batch) => {
      batch.put(numberRecords, numbersKey(chat, bo.did), [[series, [[1, 2 ** 40 - 1]]]])
      batch.put(messageRecords, own.id, { ...own, order: Number.MAX_SAFE_INTEGER - 1 })
    })
    await say(bo, chat, 'false')
    await visit(ada, cy)
    await say(ada, chat, 'question')
    await say(cy, chat, 'answer')
    for (const one of [ada, cy]) expect(await textsAt(one, chat)).toEqual(['honest', 'false', 'question', 'answer'])
    expect(await ada.call('delivery.status', {})).toMatchObject({ pending: 0, failed: 0 })
  })

  it('sends no history from before joining or after removal to someone who asks for it', async () => {
    await using world = await start()
    const { ada, bo, cy, di, group: chat, say, visit, network } = world
    await say(bo, chat, 'before Di')
    await ada.call('chats.add', { chat, who: di.did })
    await world.wait(1000)
    await ada.call('chats.remove', { chat, who: cy.did })
    await world.wait(1000)
    await say(bo, chat, 'after Cy')
    await visit(di)
    const { era = 0 } = (await createSessions(nodeOf(bo).context).get(bo.did, chat))?.group ?? {}
    world.separate()
    for (const asker of [di, cy])
      for (const have of [undefined, []]) {
        await sendRaw(asker, resendMessage, { chat, after: 0, at: { era, epoch: 0 }, have }, bo)
        await world.wait(1000)
      }
    const { mailed } = network
    await visit(bo)
    // A receipt for each, and at most the one message that Di may have.
    expect(cy.mailbox).toHaveLength(1)
    expect(network.mailed - mailed).toBe(3)
    await visit(di, cy)
    expect([await textsAt(di, chat), await textsAt(cy, chat)]).toEqual([['after Cy'], ['before Di']])
  })
})
