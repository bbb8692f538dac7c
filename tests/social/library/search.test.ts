/** Search beyond the library. Bo follows Ada. */
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { systemClock } from '../../../node-core/adapters/clock.ts'
import type { SearchScope } from '../../../node-core/contract/api/library/search.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { befriend, type ChatNode, withChats } from '../../kit/social/chats.ts'

let ada: ChatNode
let bo: ChatNode
let chat: string
beforeAll(async () => {
  ;[ada, bo] = await Promise.all([socialNode({ handle: 'ada' }).then(withChats), socialNode({ handle: 'bo' }).then(withChats)])
  await ada.call('profile.set', { handle: 'ada', name: 'Ada Lovelace' })
  await befriend(ada, bo)
  chat = (await ada.call('chats.open', { who: bo.did })).id
  await settled(ada, bo)
})
afterAll(async () => {
  await Promise.all([ada.close(), bo.close()])
  expect([...ada.errors, ...bo.errors]).toEqual([])
})

const kinds = async (q: string, scope: SearchScope = 'all') =>
  (await bo.call('search.find', { q, in: scope })).items.map(({ kind }) => kind)
const rows = (table: string) =>
  bo.context.reader.all<{ terms: Uint8Array; body: Uint8Array | null }>(
    `SELECT terms, body FROM ${table} WHERE terms IS NOT NULL`,
    [],
  )
async function share(text: string, policy: object) {
  const { id: conversation } = await ada.call('library.capture', { text })
  const { id } = await ada.call('shares.create', { items: [conversation], policy })
  await settled(ada, bo)
  return id
}

it('finds words in a long private post and in its reply, until the author revokes the post', async () => {
  const before = (await rows('record_text')).length
  const id = await share(`Tides ${'rise and fall '.repeat(4000)}at the estuary`, { people: [bo.did] })
  await ada.call('feed.reply', { id, text: 'Which estuary?' })
  await settled(ada, bo)
  await expect.poll(async () => (await kinds('estuary', 'posts')).sort()).toEqual(['post', 'reply'])
  expect(await kinds('"the estuary"')).toEqual(['post'])
  expect(await kinds('"estuary the"')).toEqual([])
  expect(await kinds('estu -tides')).toEqual([])
  expect(await kinds('estuary -tides')).toEqual(['reply'])
  for (const { terms, body } of await rows('record_text'))
    expect(Buffer.concat([terms, body ?? terms]).includes('estuary')).toBe(false)

  await ada.call('shares.revoke', { share: id })
  await settled(ada, bo)
  expect(await rows('record_text')).toHaveLength(before)
  expect(await bo.call('search.find', { q: 'estuary', in: 'all' })).toMatchObject({ items: [], total: 0 })
})

it('leaves a public post out of search results when its author is muted or the retention limit removes the post', async () => {
  await share('Notes on lichen', { public: true })
  expect(await kinds('lichen')).toEqual(['post'])
  await bo.call('people.mute', { who: ada.did })
  expect(await kinds('lichen')).toEqual([])
  await bo.call('people.unmute', { who: ada.did })
  await bo.context.writer.execute([{ sql: "UPDATE cached SET sort = 1 WHERE collection = 'feed.post'", parameters: [] }])
  await bo.call('retention.set', { days: 1 })
  expect(await rows('cached_text')).toEqual([])
  expect(await kinds('lichen')).toEqual([])
})

it('gives an assistant the same answer for a right and a wrong guess at a credential in a post', async () => {
  const [right, wrong] = ['d8f3k2m9x7q1w5z4r6t0b3n8v2c7', 'c1g5h7j2y9u4e6a8s3l0o5i7p9f2']
  const { id: conversation } = await ada.call('library.capture', { text: `API_TOKEN=${right} opens the greenhouse` })
  const source = { items: [conversation] }
  const keep = (await ada.call('shares.preview', source)).redactions.map(({ id }) => id)
  await ada.call('shares.create', { ...source, keep, policy: { people: [bo.did] } })
  await settled(ada, bo)
  const ask = (q: string, withoutSecrets = true) => bo.call('search.find', { q, in: 'posts', nearest: true, withoutSecrets })
  expect((await ask(right, false)).total).toBe(1)
  for (const query of ['?', '"API_TOKEN=?"', 'greenhouse -?', 'greenhouse ?', 'secret OR ?'])
    for (const length of [3, right.length]) {
      const guess = (secret: string) => ask(query.replace('?', secret.slice(0, length) + (query.includes('"') ? '' : '*')))
      expect(await guess(right), query).toEqual(await guess(wrong))
    }
  const found = JSON.stringify(await ask('greenhouse'))
  expect(found).toContain('API_TOKEN=[redacted secret] opens')
  expect(found).not.toContain(right.slice(0, 6))
})

it('finds a chat message only by its new text after an edit, and not at all after the message is deleted', async () => {
  const { id: message } = await ada.say(chat, 'Café at the 東京駅')
  await bo.seesLast(chat, 'Café at the 東京駅')
  expect((await bo.call('search.find', { q: 'cafe 東京', in: 'messages' })).items).toMatchObject([
    {
      social: { id: message, chat, title: 'Ada Lovelace' },
      snippet: {
        marks: [
          [0, 4],
          [12, 14],
        ],
      },
    },
  ])
  await ada.call('chats.edit', { chat, message, text: 'Tea instead' })
  await settled(ada, bo)
  expect([await kinds('cafe'), await kinds('tea')]).toEqual([[], ['chat']])
  await ada.call('chats.delete-message', { chat, message, everyone: true })
  await settled(ada, bo)
  expect(await kinds('tea')).toEqual([])
})

it('limits a search to one chat', async () => {
  const group = (await bo.call('chats.create', { name: 'Garden', members: [ada.did] })).id
  for (const one of [chat, group]) await bo.say(one, 'Rhubarb')
  expect((await bo.call('search.find', { q: 'rhubarb', chat: group })).items).toMatchObject([{ social: { chat: group } }])
  await expect(bo.call('search.find', { q: 'rhubarb', chat, in: 'posts' })).rejects.toMatchObject({ code: 'bad-request' })
})

it('finds a contact by the start of a name', async () => {
  expect(await kinds('lovel', 'people')).toEqual(['person'])
})

it.each(['rank', 'newest'] as const)(
  'returns each library and chat result exactly once when paging through a search ordered by %s',
  async (order) => {
    const q = `orchid${order}`
    for (let n = 0; n < 4; n++) {
      await bo.call('library.capture', { title: 'Plants', text: `${q} ${n}` })
      await bo.say(chat, `${q} ${n}`)
    }
    const found = []
    let page = await bo.call('search.find', { q, in: 'all', order, limit: 3 })
    for (found.push(...page.items); page.next; found.push(...page.items))
      page = await bo.call('search.find', { q, in: 'all', order, limit: 3, cursor: page.next })
    expect(new Set(found.map(({ social, message }) => social?.id ?? message)).size).toBe(8)
    expect([found.length, page.total]).toEqual([8, 8])
  },
)

it('leaves chat messages out of a search by default, and always when an AI assistant searches', async () => {
  await bo.say(chat, 'A secret about quinces')
  expect((await bo.call('search.find', { q: 'quinces' })).items).toEqual([])
  const access = { name: 'test', scopes: ['read' as const], tags: [], projects: [] }
  const result = await bo
    .call('assistant.call', { ...access, tool: 'search', input: { query: 'quinces', in: 'all' } })
    .catch(String)
  expect(JSON.stringify(result)).not.toContain('secret about')
  await expect(bo.call('search.find', { q: 'x', in: 'posts', starred: true })).rejects.toMatchObject({ code: 'bad-request' })
})

it('rebuilds the search index of social content after a restart when the index was emptied', async () => {
  await settled(ada, bo)
  const { length } = await rows('record_text')
  await bo.context.writer.execute([{ sql: 'DELETE FROM record_text', parameters: [] }])
  await bo.stop()
  await bo.start()
  await bo.node.idle()
  expect(await rows('record_text')).toHaveLength(length)
})

// Last, because it moves the clock.
it('hides expired posts and their replies from search immediately, and removes them from the index at the next maintenance', async () => {
  const count = async () => [(await rows('record_text')).length, (await rows('cached_text')).length]
  const before = await count()
  const expires = Date.now() + 600_000
  for (const audience of [{ people: [bo.did] }, { public: true }])
    await ada.call('feed.reply', { id: await share('Mayflies', { ...audience, expires }), text: 'Mayflies live for a day' })
  await settled(ada, bo)
  expect((await kinds('mayflies')).sort()).toEqual(['post', 'post', 'reply', 'reply'])

  await ada.stop()
  using _later = vi.spyOn(systemClock, 'now').mockImplementation(() => Date.now() + 601_000)
  expect(await bo.call('search.find', { q: 'mayflies', in: 'all' })).toMatchObject({ items: [], total: 0 })
  await bo.stop()
  await bo.start()
  await expect.poll(count).toEqual(before)
})
