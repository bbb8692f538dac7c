import 'fake-indexeddb/auto'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { conversations } from '../../node-core/contract/api/library/conversations.ts'
import { notes } from '../../node-core/contract/api/library/notes.ts'
import { search } from '../../node-core/contract/api/library/search.ts'
import type { ConversationId, MessageId, NoteId } from '../../node-core/contract/ids.ts'
import { type CachedConversation, createOfflineCache, type Head, type OfflineCache } from './cache.ts'
import { type Database, openDatabase, removeDatabase } from './database.ts'
import { createReadHandlers } from './reads.ts'

const random = (length: number) => crypto.getRandomValues(new Uint8Array(length))
const idOf = (n: number) => `${'abcdefghij'[n]}${'a'.repeat(25)}` as ConversationId
const messageOf = (n: number) => `${idOf(n)}-${'a'.repeat(13)}` as MessageId
const wholeOf = (n: number, fields: Partial<Head> = {}, words = `secret words of ${n}`): CachedConversation => ({
  head: {
    id: idOf(n),
    source: 'chatgpt',
    title: `Title ${n}`,
    created: n,
    updated: n,
    models: ['m'],
    project: null,
    projectId: null,
    projectName: null,
    private: false,
    tags: [],
    messages: 1,
    branches: 0,
    starred: false,
    archived: false,
    inferred: false,
    key: `k${n}`,
    kind: null,
    incarnation: 0,
    imports: [],
    leaves: [],
    leavesTotal: 0,
    edited: { title: false, archived: false, starred: false },
    ...fields,
  },
  path: {
    leaf: messageOf(n),
    units: [
      { id: `${messageOf(n)}-0` as never, message: messageOf(n), role: 'user', kind: 'prose', text: words, part: 0, first: true },
    ],
  },
  outline: [],
  notes: [],
  documents: {},
  tags: [],
})

let database: Database
let held: OfflineCache
beforeEach(async () => {
  database = await openDatabase(random)
  held = createOfflineCache(database)
})
afterEach(async () => {
  database.close()
  await removeDatabase()
})
const answer = (method: Parameters<ReturnType<typeof createReadHandlers>['get']>[0], input: unknown) =>
  createReadHandlers(held).get(method)?.(input)

describe('the offline cache', () => {
  it('returns a stored conversation when read through a second database connection, as from another tab', async () => {
    await held.put(wholeOf(1), 1)
    const other = await openDatabase(random)
    expect(await createOfflineCache(other).part(idOf(1), 'path')).toEqual(wholeOf(1).path)
    expect(other.fresh).toBe(false)
    other.close()
  })

  it('stores no plaintext', async () => {
    await held.put(wholeOf(1), 1)
    await held.setGlobal('account', { name: 'secret name' })
    const rows = [...(await database.pieces.toArray()), ...(await database.held.toArray())]
    expect(rows.length).toBeGreaterThan(5)
    for (const row of rows) {
      const sealed = 'sealed' in row ? new TextDecoder('latin1').decode(row.sealed) : ''
      expect(JSON.stringify({ ...row, sealed })).not.toMatch(/secret|Title/)
    }
  })

  it('writes to IndexedDB with strict durability, so that a completed write is on disk', async () => {
    const started = vi.spyOn(IDBDatabase.prototype, 'transaction')
    const other = await openDatabase(random)
    try {
      await createOfflineCache(other).put(wholeOf(1), 1)
      const writes = started.mock.calls.filter(([, mode]) => mode === 'readwrite')
      expect(writes.length).toBeGreaterThan(0)
      expect(writes.at(-1)?.[2]).toEqual({ durability: 'strict' })
    } finally {
      other.close()
      started.mockRestore()
    }
  })

  it('returns nothing for an entry whose ciphertext was replaced with another entry’s', async () => {
    await held.put(wholeOf(1), 1)
    await held.put(wholeOf(2), 2)
    const one = await database.pieces.get(`c/${idOf(1)}/path`)
    const two = await database.pieces.get(`c/${idOf(2)}/path`)
    if (!one || !two) throw new Error('not there')
    await database.pieces.put({ ...two, sealed: one.sealed })
    expect(await held.part(idOf(2), 'path')).toBeUndefined()
  })

  it('loses no tag when three cache instances each add a tag to the same conversation concurrently', async () => {
    await held.put(wholeOf(1), 1)
    const tags = ['one', 'two', 'three'].map((tag) => ({ target: idOf(1), tag, time: 1 }))
    await Promise.all(tags.map((tag) => createOfflineCache(database).change(idOf(1), 'tags', (all) => [...all, tag])))
    expect((await held.part(idOf(1), 'tags'))?.map(({ tag }) => tag).sort()).toEqual(['one', 'three', 'two'])
  })

  it('evicts the least recently used conversations when full, starred ones last, and never one with unsynced changes', async () => {
    for (const n of [1, 2, 3, 4]) await held.put(wholeOf(n, { starred: n === 1 }), n)
    const [row] = await held.rows()
    const one = row?.size ?? 0
    await held.use(idOf(2), 100)
    expect(await held.makeRoom(one * 2.5, new Set([idOf(3)]))).toEqual([idOf(4), idOf(2)])
    expect(await held.part(idOf(2), 'path')).toBeUndefined()
    expect((await held.rows()).map(({ id }) => id).sort()).toEqual([idOf(1), idOf(3)])
    expect(await held.makeRoom(one * 1.5, new Set())).toEqual([idOf(3)])
  })
})

describe('queries on the offline cache', () => {
  it('list each conversation that matches the filter exactly once across all result pages', async () => {
    for (const n of [1, 2, 3, 4, 5]) await held.put(wholeOf(n, { archived: n === 5, models: [n % 2 ? 'Odd' : 'even'] }), n)
    const all: string[] = []
    for (let cursor: string | null | undefined; cursor !== null;) {
      const page = conversations['conversations.list'].output.parse(
        await answer(conversations['conversations.list'], { archived: false, limit: 3, ...(cursor ? { cursor } : {}) }),
      )
      all.push(...page.items.map(({ title }) => title ?? ''))
      cursor = page.next
    }
    expect(all).toEqual(['Title 4', 'Title 3', 'Title 2', 'Title 1'])
    const odd = await answer(conversations['conversations.list'], { model: ['odd'] })
    expect(odd).toMatchObject({ items: [{ title: 'Title 5' }, { title: 'Title 3' }, { title: 'Title 1' }] })
  })

  it('return a cached conversation’s messages, and throw “unavailable” for an uncached conversation or branch', async () => {
    await held.put(wholeOf(1), 1)
    const units = await answer(conversations['conversations.units'], { conversation: idOf(1), at: 0, limit: 40 })
    expect(units).toMatchObject({ total: 1, offset: 0, next: null, items: [{ text: 'secret words of 1' }] })
    const elsewhere = `${idOf(1)}-${'c'.repeat(13)}`
    await expect(answer(conversations['conversations.units'], { conversation: idOf(1), leaf: elsewhere })).rejects.toMatchObject({
      code: 'unavailable',
    })
    await expect(answer(conversations['conversations.units'], { conversation: idOf(2) })).rejects.toMatchObject({
      code: 'unavailable',
    })
  })

  it('search titles and messages, and return results in the same format as the node’s API', async () => {
    for (const n of [1, 2]) await held.put(wholeOf(n, {}, n === 1 ? 'the needle' : 'hay'), n)
    const hits = search['search.find'].output.parse(await answer(search['search.find'], { q: 'need' }))
    expect(hits).toMatchObject({
      total: 1,
      items: [{ kind: 'message', unit: `${messageOf(1)}-0`, snippet: { text: 'the needle' } }],
    })
    const titles = search['search.find'].output.parse(await answer(search['search.find'], { q: 'title', kind: ['title'] }))
    expect(titles.total).toBe(2)
  })

  it('find a conversation whose title and messages together have the words', async () => {
    for (const n of [1, 2]) await held.put(wholeOf(n, {}, n === 1 ? 'the needle' : 'hay'), n)
    const find = async (q: string, perConversation = true) =>
      search['search.find'].output.parse(await answer(search['search.find'], { q, perConversation })).items
    expect(await find('title needle')).toMatchObject([{ snippet: { text: 'the needle' }, also: [{ kind: 'title' }] }])
    expect(await find('title needle', false)).toEqual([])
    expect(await find('title -needle')).toMatchObject([{ conversation: { id: idOf(2) } }])
    expect(await find('needle OR hay')).toHaveLength(2)
  })

  it('decrypt a conversation for search again only after it has changed', async () => {
    for (const n of [1, 2]) await held.put(wholeOf(n, {}, 'the needle'), n, 0, 'first')
    const decrypted = new Set<string>()
    const counting: OfflineCache = { ...held, part: (of, part) => held.part(of, part).finally(() => decrypted.add(of)) }
    const find = createReadHandlers(counting).get(search['search.find'])
    async function searched(q: string) {
      decrypted.clear()
      const { total } = search['search.find'].output.parse(await find?.({ q, archived: false }))
      return { total, decrypted: [...decrypted].sort() }
    }
    expect(await searched('hay')).toEqual({ total: 0, decrypted: [idOf(1), idOf(2)].sort() })
    expect(await searched('needle')).toEqual({ total: 2, decrypted: [] })
    await createOfflineCache(database).put(wholeOf(1, {}, 'hay'), 1, 0, 'second')
    expect(await searched('needle')).toEqual({ total: 1, decrypted: [idOf(1)] })
    await createOfflineCache(database).drop([idOf(2)])
    expect(await searched('needle')).toEqual({ total: 0, decrypted: [] })
  })

  it('include notes that belong to no conversation, unless the query is limited to certain conversations', async () => {
    await held.put(wholeOf(1), 1)
    const note = { id: 'a'.repeat(26) as NoteId, target: null, text: 'a needle', revision: 'r', created: 1, updated: 1 }
    await held.putAlone({ notes: [note], documents: {} })
    expect(await answer(notes['notes.list'], {})).toMatchObject({ items: [note] })
    const find = async (more: object) =>
      search['search.find'].output.parse(await answer(search['search.find'], { q: 'needle', ...more })).items
    for (const more of [{}, { nearest: true }])
      expect(await find(more)).toMatchObject([{ conversation: null, kind: 'note', note: note.id }])
    for (const more of [{ conversation: idOf(1) }, { source: ['chatgpt'] }, { kind: ['title'] }, { role: ['user'] }])
      expect(await find(more)).toEqual([])
  })
})
