/** Reading a thread a page at a time. */
import { afterAll, expect, it } from 'vitest'
import { replyMessage } from '../../../node-core/social/feed/messages.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { publish, receive } from '../../kit/social/feed.ts'

const ada = await socialNode({ handle: 'ada' })
afterAll(() => ada.close())

/** The third reply is a stranger's, so it is in the cache, while the others are in the log. */
async function thread() {
  const id = await publish(ada, 'Count with me')
  const actor = `${ada.url}/users/dan`
  const write = async (text: string) => (await ada.call('feed.reply', { id, text })).id
  const first = [await write('1'), await write('2')]
  const { published } = (await ada.call('feed.thread', { id })).replies[1]
  const post = { id, author: ada.did }
  await receive(ada, actor, replyMessage, { key: `${actor}/${id}`, post, text: '3', published: published + 1, public: true })
  await write('4')
  await write('5')
  return { id, first }
}
const textsOf = ({ replies }) => replies.map(({ text }) => text)

it('returns every reply and no cursor unless a page is asked for', async () => {
  const whole = await ada.call('feed.thread', { id: (await thread()).id })
  expect(textsOf(whole)).toEqual(['1', '2', '3', '4', '5'])
  expect(whole).not.toHaveProperty('next')
})

it.each([
  [1, 5],
  [2, 3],
  [5, 1],
])('gives the same replies in pages of %i', async (limit, count) => {
  const { id, first } = await thread()
  await ada.call('feed.pin-reply', { id: first[1] })
  const pages = [await ada.call('feed.thread', { id, limit })]
  while (pages.at(-1).next) pages.push(await ada.call('feed.thread', { id, limit, cursor: pages.at(-1).next }))
  expect(pages).toHaveLength(count)
  expect(pages.flatMap(({ replies }) => replies)).toEqual((await ada.call('feed.thread', { id })).replies)
})

it.each([1, 2, 5])('gives the replies newest first in pages of %i', async (limit) => {
  const { id } = await thread()
  const pages = [await ada.call('feed.thread', { id, limit, newest: true })]
  while (pages.at(-1).next) pages.push(await ada.call('feed.thread', { id, limit, newest: true, cursor: pages.at(-1).next }))
  expect(pages.flatMap(textsOf)).toEqual(['5', '4', '3', '2', '1'])
})

it('continues after edits, a deletion of the page’s last reply and a new reply', async () => {
  const { id, first } = await thread()
  const { next: cursor } = await ada.call('feed.thread', { id, limit: 2 })
  await ada.call('feed.edit-reply', { id: first[0], text: 'One' })
  await ada.call('feed.delete-reply', { id: first[1] })
  await ada.call('feed.reply', { id, text: '6' })
  expect(textsOf(await ada.call('feed.thread', { id, cursor }))).toEqual(['3', '4', '5', '6'])
})

it('refuses a malformed cursor', async () => {
  const { id } = await thread()
  await expect(ada.call('feed.thread', { id, cursor: 'nonsense' })).rejects.toMatchObject({ code: 'bad-request' })
})

it('says that the outcome is on a later page until that page is read', async () => {
  const { id, first } = await thread()
  const isLater = async (limit: number) => (await ada.call('feed.thread', { id, limit })).hasNotableLater
  expect(await isLater(1)).toBe(false)
  await ada.call('feed.pin-reply', { id: first[1] })
  expect([await isLater(1), await isLater(2)]).toEqual([true, false])
})
