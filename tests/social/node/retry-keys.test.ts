/** A call with a `key` takes effect once, and its retry never brings back what was removed. */
import { afterAll, describe, expect, it } from 'vitest'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { linkHost } from '../../kit/social/link-host.ts'

const [ada, bo, host] = await Promise.all([socialNode({ handle: 'ada' }), socialNode({ handle: 'bo' }), linkHost()])
afterAll(() => Promise.all([ada.close(), bo.close(), host[Symbol.asyncDispose]()]))

const kinds = {
  share: {
    create: (key) => ada.call('shares.create', { comment: 'Tides', policy: { link: true }, key }),
    remove: (share) => ada.call('shares.revoke', { share }),
    list: async () => (await ada.call('shares.list', {})).items.filter(({ state }) => state === 'active'),
  },
  circle: {
    create: (key) => ada.call('circles.create', { name: key, key }),
    remove: (circle) => ada.call('circles.delete', { circle }),
    list: async () => (await ada.call('circles.list', {})).items,
  },
  group: {
    create: (key) => ada.call('chats.create', { name: 'Crew', members: [bo.address], key }),
    remove: (chat) => ada.call('chats.delete', { chat }),
    list: async () => (await ada.call('chats.list', {})).items,
  },
}

describe.each(Object.entries(kinds))('creating a %s', (_, { create, remove, list }) => {
  it('makes one for calls with the same key, also at the same time', async () => {
    const before = (await list()).length
    const answers = [...(await Promise.all([create('same'), create('same')])), await create('same')]
    expect(new Set(answers.map(({ id }) => id)).size).toBe(1)
    expect((await create('other')).id).not.toBe(answers[0].id)
    expect(await list()).toHaveLength(before + 2)
  })

  it('refuses a retry after the result was removed', async () => {
    const before = (await list()).length
    await remove((await create('gone')).id)
    await expect(create('gone')).rejects.toMatchObject({ code: 'already-there' })
    expect(await list()).toHaveLength(before)
  })
})

it('lets a key be used again after a refusal', async () => {
  await expect(ada.call('shares.create', { comment: 'Late', policy: { link: true, expires: 1 }, key: 'k' })).rejects.toThrow()
  expect((await ada.call('shares.create', { comment: 'Late', policy: { link: true }, key: 'k' })).state).toBe('active')
})

it('answers guests once for the same key', async () => {
  const { id: share } = await ada.call('shares.create', { comment: 'Ferry', policy: { link: true }, guestReplies: true })
  await ada.call('web-links.upload', { share, host: host.url })
  const answer = () => ada.call('web-links.answer', { share, text: 'At nine', key: 'answer' })
  expect(await answer()).toMatchObject({ id: (await answer()).id })
  expect((await ada.call('web-links.replies', { share })).items).toHaveLength(1)
})

it('refuses a key that comes with another input', async () => {
  const refused = { code: 'already-there' }
  const key = crypto.randomUUID()
  const { id } = await ada.call('shares.create', { comment: 'One', policy: { link: true }, key })
  await expect(ada.call('shares.create', { comment: 'Two', policy: { link: true }, key })).rejects.toMatchObject(refused)
  await expect(ada.call('shares.create', { comment: 'One', policy: { public: true }, key })).rejects.toMatchObject(refused)
  await ada.call('circles.create', { name: 'One', key })
  await expect(ada.call('circles.create', { name: 'Two', key })).rejects.toMatchObject(refused)
  const { id: chat } = await ada.call('chats.create', { name: 'One', members: [bo.address], key })
  await expect(ada.call('chats.create', { name: 'Two', members: [bo.address], key })).rejects.toMatchObject(refused)
  await ada.call('chats.send', { chat, text: 'One', key })
  await expect(ada.call('chats.send', { chat, text: 'Two', key })).rejects.toMatchObject(refused)
  await ada.call('feed.reply', { id, text: 'One', key })
  await expect(ada.call('feed.reply', { id, text: 'Two', key })).rejects.toMatchObject(refused)
})
