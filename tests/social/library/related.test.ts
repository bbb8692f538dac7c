/** Related conversations. Ada shares with Bo. */
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { systemClock } from '../../../node-core/adapters/clock.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { befriend } from '../../kit/social/chats.ts'
import { subjects } from '../../kit/social/subjects.ts'

let ada: SocialNode
let bo: SocialNode
let question: ConversationId
let brakes: ConversationId
const save = async (node: SocialNode, title: string, text: string) => (await node.call('library.capture', { title, text })).id
beforeAll(async () => {
  ;[ada, bo] = await Promise.all([socialNode({ handle: 'ada' }), socialNode({ handle: 'bo' })])
  await befriend(ada, bo)
  question = await save(bo, 'Flat bread', subjects.starter)
  brakes = await save(bo, 'Squeal', subjects.brakes)
})
afterAll(async () => {
  await Promise.all([ada.close(), bo.close()])
  expect([...ada.errors, ...bo.errors]).toEqual([])
})

const titles = async (input: object = { conversation: question }) =>
  (await bo.call('related.list', input)).items.map(({ title }) => title)

/** Shares a text with Bo until the end of the scope. */
async function shared(text: string, policy: object = {}) {
  const items = [await save(ada, 'Feeding', text)]
  const { id } = await ada.call('shares.create', { items, policy: { people: [bo.did], ...policy } })
  await settled(ada, bo)
  return {
    id,
    async [Symbol.asyncDispose]() {
      await ada.call('shares.revoke', { share: id })
      await settled(ada, bo)
    },
  }
}
async function saved(title: string, text: string) {
  const conversation = await save(bo, title, text)
  return { conversation, [Symbol.asyncDispose]: async () => void (await bo.call('conversations.delete', { conversation })) }
}

it('suggests a friend’s post beside a conversation on its subject, until it is revoked', async () => {
  {
    await using post = await shared(subjects.feeding)
    expect((await bo.call('related.list', { conversation: question })).items).toMatchObject([
      { title: 'Feeding', post: { id: post.id, author: { id: ada.did } }, words: expect.arrayContaining(['starter']) },
    ])
    expect(await titles({ post: post.id })).toEqual(['Flat bread'])
    expect(await titles({ conversation: brakes })).toEqual([])
  }
  expect(await titles()).toEqual([])
})

it('does not suggest the post of a muted person', async () => {
  await using post = await shared(subjects.feeding)
  await bo.call('people.mute', { who: ada.did })
  expect([await titles(), await titles({ post: post.id })]).toEqual([[], []])
  await bo.call('people.unmute', { who: ada.did })
  expect(await titles()).toEqual(['Feeding'])
})

it('does not suggest a post with a view limit, even after it was opened', async () => {
  await using post = await shared(subjects.feeding, { maxViews: 5 })
  await bo.call('posts.open', { post: post.id })
  expect(await titles()).toEqual([])
})

it('does not suggest a post that has expired', async () => {
  await using _ = await shared(subjects.feeding, { expires: Date.now() + 60_000 })
  expect(await titles()).toEqual(['Feeding'])
  using _later = vi.spyOn(systemClock, 'now').mockImplementation(() => Date.now() + 61_000)
  expect(await titles()).toEqual([])
})

it('does not suggest a copy, a continuation or a share of the conversation', async () => {
  await using _copy = await saved('Copy', subjects.starter)
  await using _continued = await saved('Continued', `${subjects.starter}\n\n${subjects.reviving}`)
  await using _returned = await shared(subjects.starter)
  await bo.call('shares.create', { items: [question], policy: { people: [ada.did] } })
  expect(await titles()).toEqual([])
})

it('leaves a private conversation out when asked to', async () => {
  await using other = await saved('Reviving', subjects.reviving)
  await bo.call('projects.set-private', { conversations: [other.conversation], private: true })
  expect(await titles()).toEqual(['Reviving'])
  expect(await titles({ conversation: question, private: false })).toEqual([])
})

it('refuses a request without exactly one subject', async () => {
  await expect(bo.call('related.list', {})).rejects.toMatchObject({ code: 'bad-request' })
})
