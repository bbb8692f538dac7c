/** The library's overview, and selecting and changing many conversations. */
import { describe, expect, it } from 'vitest'
import { forTest } from '../../kit/cleanup.ts'
import { type Chat, chat, chatsOnSubjects, importChats, unknownIds } from '../../kit/exports/subjects.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { answerOf } from '../../kit/nodes/token-calls.ts'

async function libraryOf(chats: readonly Chat[]) {
  const node = forTest(await socialNode())
  await importChats(node, chats)
  const { items } = await node.call('conversations.list', { limit: 200 })
  const ids = Object.fromEntries(items.map(({ title, id }) => [title, id]))
  const titlesOf = (some: readonly string[]) => items.flatMap(({ id, title }) => (some.includes(id) ? title : [])).sort()
  const select = async (input: object) => titlesOf((await node.call('conversations.select', input)).items.map(({ id }) => id))
  return { node, ids, titlesOf, select, call: node.call }
}

const few = [
  chat('A', 'My garden has roses'),
  chat('B', 'Gardening in March', 'And the roses?'),
  chat('C', 'A gardenia', 'Where?', 'When?'),
  chat('D', 'The warden of roses'),
]

describe('selecting', () => {
  it('takes forms of the words, but no typo, no longer word and no partial match', async () => {
    const { select } = await libraryOf(few)
    expect(await select({ q: 'garden' })).toEqual(['A', 'B'])
    expect(await select({ q: 'garden roses' })).toEqual(['A', 'B'])
    expect(await select({ q: 'gardin' })).toEqual([])
    expect(await select({ q: 'march OR warden' })).toEqual(['B', 'D'])
  })

  it('reads only titles and tags after in:title', async () => {
    const { call, ids, select } = await libraryOf([chat('Roses', 'Pruning'), chat('Beds', 'My roses'), chat('Pots', 'Clay')])
    await call('tags.add', { target: ids.Pots, tag: 'tulips' })
    const q = 'in:title rose OR tulips'
    const { items } = await call('search.find', { q, perConversation: true })
    expect([await select({ q }), items.map((hit) => hit.conversation?.title).sort()]).toEqual([
      ['Pots', 'Roses'],
      ['Pots', 'Roses'],
    ])
    expect(await select({ q, kind: ['message'] })).toEqual([])
  })

  it('finds a title that comes from the first prompt, until the user names the chat', async () => {
    const { call, select } = await libraryOf([chat('New chat', 'How do I prune old roses?')])
    const [{ id }] = (await call('conversations.select', { q: 'in:title roses' })).items
    await call('conversations.edit', { conversation: id, title: 'Pruning' })
    expect(await select({ q: 'in:title roses' })).toEqual([])
  })

  it('refuses file: and commit:', async () => {
    const { select } = await libraryOf(few)
    for (const q of ['file:a.ts', 'commit:1a2b3c4']) await expect(select({ q })).rejects.toThrow('cannot be selected')
  })

  it('filters by the number of questions, also after a chat has grown', async () => {
    const { node, select, call } = await libraryOf(few)
    expect(await select({ minQuestions: 1, maxQuestions: 1 })).toEqual(['A', 'D'])
    expect(await select({ q: 'roses', minQuestions: 2 })).toEqual(['B'])
    await importChats(node, [chat('A', 'My garden has roses', 'And tulips')])
    expect((await call('conversations.list', { maxQuestions: 1 })).items.map(({ title }) => title)).toEqual(['D'])
  })
})

describe('a change of many', () => {
  it('names only those that it tagged, so that an undo leaves an earlier tag', async () => {
    const { call, ids, titlesOf, select } = await libraryOf(few)
    await call('tags.add', { target: ids.A, tag: 'Plants' })
    const { changed } = await call('conversations.tag', { conversations: [ids.A, ids.B, ids.B], tag: 'plants' })
    expect([titlesOf(changed), await select({ tag: ['plants'] })]).toEqual([['B'], ['A', 'B']])
    await call('conversations.tag', { conversations: changed, tag: 'plants', on: false })
    expect(await select({ tag: ['plants'] })).toEqual(['A'])
  })

  it('previews the tokens that a tag opens conversations to, without the private ones', async () => {
    const { call, ids, select } = await libraryOf(few)
    await call('tokens.create', { name: 'Gardener', tags: ['plants'] })
    await call('projects.set-private', { conversations: [ids.A], private: true })
    const { widened } = await call('conversations.tag', { conversations: [ids.A, ids.B], tag: 'Plants', preview: true })
    expect([widened, await select({ tag: ['plants'] })]).toMatchObject([[{ name: 'Gardener', conversations: 1 }], []])
  })

  it('refuses more than 10,000 in a call, and changes nothing', async () => {
    const { call, ids, select } = await libraryOf(few)
    const conversations = [ids.A, ...unknownIds(10_000)]
    await expect(call('conversations.delete-many', { conversations })).rejects.toMatchObject({ code: 'bad-request' })
    expect(await select({})).toContain('A')
    expect(await call('conversations.delete-many', { conversations: conversations.slice(0, -1) })).toEqual({
      changed: [ids.A],
      missing: 9999,
    })
  })

  it('skips and counts what was deleted meanwhile', async () => {
    const { call, ids, select } = await libraryOf(few)
    await call('conversations.delete-many', { conversations: [ids.A, ids.C] })
    expect(await call('conversations.archive', { conversations: [ids.A, ids.B] })).toEqual({ changed: [ids.B], missing: 1 })
    expect([await select({}), await select({ archived: true })]).toEqual([['B', 'D'], ['B']])
  })

  it.each(['conversations.delete-many', 'conversations.archive'])('keeps a token’s %s from a private chat', async (name) => {
    const { node, call, ids, select } = await libraryOf(few)
    await call('projects.set-private', { conversations: [ids.A], private: true })
    expect(JSON.parse((await answerOf(node, name, { conversations: [ids.A] })).text)).toEqual({ changed: [], missing: 1 })
    expect(await select({ archived: false })).toContain('A')
  })

  it('gives the moves that put each conversation back', async () => {
    const { call, ids, select } = await libraryOf(few)
    const [first, second] = [await call('projects.create', { name: 'One' }), await call('projects.create', { name: 'Two' })]
    await call('projects.move', { conversations: [ids.A], project: first.id })
    await call('projects.move', { conversations: [ids.C], project: second.id })
    const { movedFrom = [] } = await call('projects.move', { conversations: [ids.A, ids.B, ids.C], project: second.id })
    for (const move of movedFrom) await call('projects.move', move)
    expect([await select({ project: [first.id] }), await select({ project: [second.id] })]).toEqual([['A'], ['C']])
  })
})

describe('the overview', () => {
  it('counts a chat in the month of the user’s time zone', async () => {
    const at = (title: string, time: string): Chat => ({ ...chat(title, 'Hello there'), time: Date.parse(time) })
    const { call } = await libraryOf([at('A', '2026-01-31T18:14Z'), at('B', '2026-01-31T18:15Z'), at('C', '2026-05-02T00:00Z')])
    const months = async (timeZone: string) =>
      (await call('library.months', { timeZone })).items.map((one) => `${one.month} ${one.count}`)
    expect(await months('UTC')).toEqual(['2026-01 2', '2026-05 1'])
    expect(await months('Asia/Kathmandu')).toEqual(['2026-01 1', '2026-02 1', '2026-05 1'])
    await expect(months('Nowhere')).rejects.toMatchObject({ code: 'bad-request' })
  })

  it('has no subjects in a tiny library', async () => {
    const { call } = await libraryOf(chatsOnSubjects.slice(0, 20))
    expect(await call('library.subjects', {})).toEqual({ items: [], next: null })
  })

  it('gives each subject a search that finds its chats', async () => {
    const { call, select } = await libraryOf(chatsOnSubjects)
    const { items } = await call('library.subjects', { wait: true })
    expect(items.map(({ name }) => name.split(',')[0]).sort()).toEqual(['Marathon', 'Sourdough', 'Telescope', 'Tenancy'])
    for (const { name, q, count } of items) {
      const topics = (await select({ q })).map((title) => title?.split(' ')[0])
      expect([count, topics]).toEqual([10, Array(10).fill(name.split(',')[0]?.toLowerCase())])
    }
  })

  it('leaves out of a subject a word that a search would also find in other titles', async () => {
    const others = Array.from({ length: 20 }, (_, n) => chat(`MarathonTrader${'s'.repeat(n)}`, 'Hello there'))
    const { call } = await libraryOf([...chatsOnSubjects, ...others])
    const { items } = await call('library.subjects', { wait: true })
    expect(items.map(({ q }) => q).sort()).toEqual(['in:title sourdough', 'in:title telescope', 'in:title tenancy'])
  })

  it('makes no subject of one chat and its branches', async () => {
    const prompt = 'Why does my kettle leak? The kettle is new, the kettle is steel, and the kettle whistles.'
    const branches = Array.from({ length: 12 }, (_, n) => chat(`${'Branch · '.repeat(n)}Kettle`, prompt))
    const { call } = await libraryOf([...chatsOnSubjects, ...branches])
    const { items } = await call('library.subjects', { wait: true })
    expect(items.map(({ name }) => name).sort()).toEqual(['Marathon', 'Sourdough', 'Telescope', 'Tenancy'])
  })

  it('shows no word of deleted chats, even before the subjects are found again', async () => {
    const { node, call } = await libraryOf(chatsOnSubjects)
    await call('library.subjects', { wait: true })
    const { items } = await call('conversations.select', { q: 'tenancy' })
    await call('conversations.delete-many', { conversations: items.map(({ id }) => id) })
    expect(await call('library.subjects', {})).toEqual({ items: [], next: null, pending: true })
    await node.node.idle()
    const later = await call('library.subjects', {})
    expect([later.items.length, /tenancy/i.test(JSON.stringify(later))]).toEqual([3, false])
  })
})
