/** A withdrawal reaches everyone who got the text, and a copy of a text ends when the original does. */
import { expect, it } from 'vitest'
import { createCache } from '../../../node-core/base/cache/index.ts'
import { messageRecords } from '../../../node-core/social/messages/index.ts'
import { deleteMessage, messageId } from '../../../node-core/social/messages/wire.ts'
import { shares } from '../../../node-core/social/sharing/index.ts'
import { consentRequests } from '../../../node-core/social/sharing/store/collections.ts'
import { nodeOf } from '../../kit/nodes/prepared-world.ts'
import { sendDirectly } from '../../kit/social/crafted.ts'
import { replyTexts } from '../../kit/social/feed.ts'
import { prepareVisits } from '../../kit/social/visiting-friends.ts'
import { DAY } from '../../network/simulator/chance.ts'
import type { Machine } from '../../network/simulator/machine.ts'

const { circle, group, post, start, startOnline } = await prepareVisits()
const quotable = { circles: [circle], permissions: { quote: true } }
const now = (machine: Machine) => nodeOf(machine).context.clock.now()
const texts = async ({ call }: Machine) =>
  (await call('chats.messages', { chat: group })).items.flatMap(({ text, event }) => (event ? [] : text || []))
const quoteIn = async ({ call }: Machine, id: string) => [
  (await call('feed.thread', { id, stored: true })).post.content.quote?.text,
  (await call('posts.open', { post: id })).quote?.text,
]
const KEY = 'a'.repeat(26)
const none = [undefined, undefined]

it('deletes a chat message for a member who was removed after getting it', async () => {
  await using world = await start()
  const { ada, bo, cy, visit, visits } = world
  const { id } = await visit(ada, () => ada.call('chats.send', { chat: group, text: 'Secret' }))
  expect(await visit(bo, () => texts(bo))).toEqual(['Secret'])
  await visit(ada, () => ada.call('chats.remove', { chat: group, who: bo.did }))
  await visit(ada, () => ada.call('chats.delete-message', { chat: group, message: id, everyone: true }))
  await visits(cy)
  const { items } = await visit(ada, () => ada.call('chats.messages', { chat: group }))
  expect(items.find((one) => one.id === id)?.pendingChange?.outstanding).toMatchObject([{ person: { id: bo.did } }])
  expect(await visit(bo, () => texts(bo))).toEqual([])
})

it('erases a chat message whose deletion arrived before it', async () => {
  await using world = await startOnline(3)
  const [ada, bo] = world.machines
  await sendDirectly(ada, bo, deleteMessage, { chat: group, message: messageId(group, ada.did, KEY) })
  await ada.call('chats.send', { chat: group, text: 'Secret', key: KEY })
  await world.settle()
  expect((await bo.call('chats.messages', { chat: group })).items[0]).toMatchObject({ deleted: true, text: '' })
})

it('does not deliver a removed member’s refused message after they are added again', async () => {
  await using world = await start()
  const { ada, bo, cy, visit, visits } = world
  await visit(ada, () => ada.call('chats.remove', { chat: group, who: bo.did }))
  await visits(cy)
  // Bo writes before his node has read its mail.
  await bo.start()
  const { id } = await bo.call('chats.send', { chat: group, text: 'Refused' })
  await world.wait(60_000)
  await bo.stop()
  await visits(ada, cy)
  const stateOf = async () =>
    (await bo.call('chats.messages', { chat: group })).items.find((one) => one.id === id)?.delivery?.state
  expect(await visit(bo, stateOf)).toBe('failed')
  for (const machine of [ada, bo, cy]) await machine.start()
  await ada.call('chats.add', { chat: group, who: bo.did })
  await world.wait(60_000)
  await bo.call('chats.send', { chat: group, text: 'Back' })
  await world.wait(DAY)
  expect([await texts(ada), await texts(cy), await stateOf()]).toEqual([['Back'], ['Back'], 'failed'])
})

it('cancels what was queued for a member who is removed', async () => {
  await using world = await start()
  const { ada, bo, visit } = world
  await ada.start()
  const { id } = await ada.call('chats.send', { chat: group, text: 'Queued' })
  await world.wait(60_000)
  const { queued = [] } = (await nodeOf(ada).context.records(ada.did).get(messageRecords, id)) ?? {}
  const isQueued = async () => (await nodeOf(ada).delivery.recipients(ada.did, queued)).states.has(bo.did)
  expect(await isQueued()).toBe(true)
  await ada.call('chats.remove', { chat: group, who: bo.did })
  expect(await isQueued()).toBe(false)
  // The copy that was mailed already is still deleted.
  await ada.call('chats.delete-message', { chat: group, message: id, everyone: true })
  await world.wait(60_000)
  expect(await visit(bo, () => texts(bo))).toEqual([])
})

it('deletes a reply for a removed member while the post’s author is away', async () => {
  await using world = await start()
  const { ada, bo, cy, di, visit, visits } = world
  const id = await visit(cy, () => post(cy))
  await visits(bo, di)
  const reply = await visit(bo, () => bo.call('feed.reply', { id, text: 'Secret' }))
  expect(await visit(di, () => replyTexts(di, id))).toEqual(['Secret'])
  await visit(ada, () => ada.call('circles.remove', { circle, who: di.did }))
  await visits(di, bo)
  await visit(bo, () => bo.call('feed.delete-reply', { id: reply.id }))
  expect(await visit(di, () => replyTexts(di, id))).toEqual([])
})

it.for(['revokes', 'redacts'])('removes a quote when the author %s a post whose copy the quoter has removed', async (change) => {
  await using world = await startOnline(3)
  const [ada, bo, cy] = world.machines
  const quote = await world.publish(ada, 'Our client is Initech', quotable)
  const id = await world.publish(bo, 'Look', { circles: [circle] }, { quote })
  await bo.call('feed.remove-copy', { id: quote })
  await (change === 'revokes'
    ? ada.call('shares.revoke', { share: quote })
    : ada.call('shares.edit', { share: quote, redact: ['Initech'] }))
  await world.settle()
  expect([await quoteIn(bo, id), await quoteIn(cy, id)]).toEqual([none, none])
})

it('removes a quote when the author revokes a public post that has left the quoter’s cache', async () => {
  await using world = await startOnline(2)
  const [ada, bo] = world.machines
  const quote = await world.publish(ada, 'Old news')
  const id = await world.publish(bo, 'Look', { public: true }, { quote })
  await bo.call('retention.set', { days: 1 })
  await world.wait(2 * DAY)
  await expect(bo.call('feed.thread', { id: quote })).rejects.toMatchObject({ code: 'not-found' })
  await ada.call('shares.revoke', { share: quote })
  await world.settle()
  expect(await quoteIn(bo, id)).toEqual(none)
})

it.for(['at first', 'later'])('ends a quote at the date that its post was given %s, while the author is off', async (when) => {
  await using world = await startOnline(3)
  const [ada, bo, cy] = world.machines
  const expires = now(ada) + DAY
  const quote = await world.publish(ada, 'Until tomorrow', { ...quotable, ...(when === 'at first' && { expires }) })
  const id = await world.publish(bo, 'Look', { circles: [circle] }, { quote })
  await ada.call('shares.edit', { share: quote, policy: { expires } })
  await world.settle()
  await ada.stop()
  expect(await quoteIn(cy, id)).toEqual(['Until tomorrow', 'Until tomorrow'])
  await world.wait(2 * DAY)
  expect((await bo.call('shares.get', { share: id })).content?.quote).toBeUndefined()
  expect(await quoteIn(cy, id)).toEqual(none)
})

it('hides an expired quote from a reader while both authors are off', async () => {
  await using world = await startOnline(3)
  const [ada, bo, cy] = world.machines
  const quote = await world.publish(ada, 'Until tomorrow', { ...quotable, expires: now(ada) + DAY })
  const id = await world.publish(bo, 'Look', { circles: [circle] }, { quote })
  for (const author of [ada, bo]) await author.stop()
  await world.wait(2 * DAY)
  expect(await quoteIn(cy, id)).toEqual(none)
})

it('removes a quote from a share that version 0.1.0 stored without a group', async () => {
  await using world = await startOnline(2)
  const [ada, bo] = world.machines
  const quote = await world.publish(ada, 'Old news')
  const id = await world.publish(bo, 'Look', { public: true }, { quote })
  const { context } = nodeOf(bo)
  const share = await context.records(bo.did).get(shares, id)
  await context.records(bo.did).update((batch) => batch.put({ ...shares, group: undefined }, id, share))
  await createCache(context, {
    name: 'sharing.regrouped',
    source: 'none',
    subject: 'none',
    time: () => 0,
    limits: () => ({ items: 1, bytes: Infinity }),
  }).delete(bo.did, '')
  await bo.stop()
  await ada.call('shares.revoke', { share: quote })
  await bo.start()
  await world.wait(60_000)
  expect(await quoteIn(bo, id)).toEqual(none)
})

it.for([
  ['a friend', 0],
  ['a stranger', 2],
] as const)('erases the consent request of %s when its share expires while the author is off', async ([, at]) => {
  await using world = await startOnline(3)
  const [author, bo] = [world.machines[at], world.machines[1]]
  const share = await world.publish(author, 'About Bo', { link: true }, { stakeholders: [bo.did] })
  await author.call('shares.edit', { share, policy: { expires: now(author) + DAY } })
  await world.settle()
  const shown = async () =>
    JSON.stringify([await bo.call('consents.list', {}), await bo.call('notifications.list', {})]).split('About Bo').length - 1
  expect(await shown()).toBe(2)
  await author.stop()
  await world.wait(DAY + 60_000)
  expect(await shown()).toBe(0)
  await expect(bo.call('posts.open', { post: share, review: true })).rejects.toMatchObject({ code: 'not-found' })
  expect(await nodeOf(bo).context.records(bo.did).count(consentRequests)).toBe(0)
})

it('ends a stranger’s waiting share when it expires while its author is off', async () => {
  await using world = await startOnline(3)
  const [, bo, cy] = world.machines
  await world.publish(cy, 'Until tomorrow', { people: [bo.did], expires: now(cy) + DAY })
  expect((await bo.call('requests.list', {})).items).toHaveLength(1)
  await cy.stop()
  await world.wait(DAY + 60_000)
  expect((await bo.call('requests.list', {})).items).toEqual([])
})
