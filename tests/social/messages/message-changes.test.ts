/** Replies, reactions, edits and deletions between two nodes. */
import { afterAll, beforeAll, expect, it } from 'vitest'
import { messageRecords } from '../../../node-core/social/messages/collections.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { befriend, type ChatNode, soon, withChats } from '../../kit/social/chats.ts'

let ada: ChatNode
let bo: ChatNode
let chat: string
const seenBy = async (node: ChatNode, id: string) => (await node.messages(chat)).find((one) => one.id === id)
const stored = async (node: ChatNode) => JSON.stringify(await node.context.records(node.did).all(messageRecords))
async function say(text: string) {
  const { id } = await ada.say(chat, text)
  await bo.seesLast(chat, text)
  return id
}

beforeAll(async () => {
  ;[ada, bo] = await Promise.all([socialNode({ handle: 'ada' }).then(withChats), socialNode({ handle: 'bo' }).then(withChats)])
  await befriend(ada, bo)
  chat = (await ada.call('chats.open', { who: bo.did })).id
})
afterAll(() => Promise.all([ada.close(), bo.close()]))

it('erases a chat message’s text, its edits and its quote in a reply when the sender deletes it for everyone', async () => {
  const message = await say('Meet at the harbour')
  const { id } = await bo.call('chats.send', { chat, text: 'When?', replyTo: message })
  await expect.poll(() => seenBy(ada, id), soon).toMatchObject({ text: 'When?', reply: { text: 'Meet at the harbour' } })

  await ada.call('chats.edit', { chat, message, text: 'Meet at the lighthouse' })
  await expect.poll(() => seenBy(bo, message), soon).toMatchObject({ text: 'Meet at the lighthouse', edited: expect.any(Number) })
  expect(await stored(bo)).not.toContain('harbour')

  await ada.call('chats.delete-message', { chat, message, everyone: true })
  await expect.poll(() => seenBy(bo, message), soon).toMatchObject({ text: '', deleted: true })
  await expect(ada.call('chats.edit', { chat, message, text: 'The harbour' })).rejects.toMatchObject({ code: 'bad-request' })
  expect((await seenBy(bo, id))?.reply).toEqual({ id: message, from: null, text: '' })
  for (const node of [ada, bo]) expect(await stored(node)).not.toMatch(/harbour|lighthouse/)
  expect((await bo.call('chats.get', { chat })).unread).toBe(0)
  expect(JSON.stringify(await bo.call('notifications.list', {}))).not.toContain('harbour')
})

it('replaces a person’s earlier reaction to a chat message when they react again, and adds no unread message', async () => {
  const message = await say('Done')
  await ada.call('chats.read', { chat })
  const lines = (await ada.messages()).length
  const reactions = async () => (await seenBy(ada, message))?.reactions?.map(({ emoji, own }) => [emoji, own])
  for (const emoji of ['👍', '👩🏽‍🚀']) await bo.call('chats.react', { chat, message, emoji })
  await expect.poll(reactions, soon).toEqual([['👩🏽‍🚀', false]])
  expect(await ada.messages()).toHaveLength(lines)
  expect(await ada.call('chats.get', { chat })).toMatchObject({ unread: 0, last: { text: 'Done' } })
  await bo.call('chats.react', { chat, message, emoji: '' })
  await expect.poll(reactions, soon).toBeUndefined()
  await expect(bo.call('chats.react', { chat, message, emoji: 'ok' })).rejects.toMatchObject({ code: 'bad-request' })
})

it('lets a chat message’s recipient delete their own copy, but not edit the message or delete it for everyone', async () => {
  const message = await say('Mine')
  await expect(bo.call('chats.edit', { chat, message, text: 'Yours' })).rejects.toMatchObject({ code: 'forbidden' })
  await expect(bo.call('chats.delete-message', { chat, message, everyone: true })).rejects.toMatchObject({ code: 'forbidden' })
  await bo.call('chats.delete-message', { chat, message })
  expect(await seenBy(bo, message)).toBeUndefined()
  expect(await stored(bo)).not.toContain('Mine')
  expect(await seenBy(ada, message)).toMatchObject({ text: 'Mine' })
})

it('deletes a chat’s stored message edits and reactions when the user deletes the chat', async () => {
  await bo.call('chats.delete', { chat })
  expect(await stored(bo)).toBe('[]')
})
