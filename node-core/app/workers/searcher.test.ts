import { once } from 'node:events'
import type { Worker } from 'node:worker_threads'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { fileFolder } from '../../../tests/kit/cleanup.ts'
import { openStore } from '../../../tests/kit/store/sqlite.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { search } from '../../contract/api/library/search.ts'
import { facetLookup } from '../../library/conversations/facets/facet-index.ts'
import { createSearcher, type Searcher } from './searcher.ts'

const folder = fileFolder()
let store: TestStore
let searcher: Searcher
let whenIdle: (() => void) | undefined
let idleMs = 0
const threads: Worker[] = []
const crashes: unknown[] = []

const onWorker = (thread: Worker): void => void threads.push(thread)
const find = (q: string, more = {}, signal = new AbortController().signal) =>
  searcher.find(store.account, search['search.find'].input.parse({ q, ...more }), signal)

beforeAll(async () => {
  store = await testStore({ storage: await openStore(folder) })
  const text = `quince ${'filler '.repeat(40_000)}`
  await store.import([
    { source: 'chatgpt', key: 'a', messages: [{ id: 'm', parent: null, role: 'user', parts: [{ type: 'text', text }] }] },
  ])
  process.on('worker', onWorker)
  searcher = createSearcher({
    data: { dataDirectory: folder, shared: undefined },
    generation: store.commits,
    host: { ...facetLookup(store.library.facets), readBlob: store.readBlob },
    after(milliseconds, work) {
      idleMs = milliseconds
      whenIdle = work
      return () => {
        whenIdle = undefined
      }
    },
    onCrash: (error) => crashes.push(error),
  })
})
afterAll(async () => {
  process.off('worker', onWorker)
  await searcher.stop()
  await store[Symbol.asyncDispose]()
  expect(crashes).toEqual([])
})

it('starts the search worker thread on the first search rather than at startup, and returns the matching message', {
  timeout: 60_000,
}, async () => {
  expect(threads).toHaveLength(0)
  expect((await find('quince')).items[0]?.snippet.text).toMatch(/^quince filler/)
  expect(threads).toHaveLength(1)
})

it('finds a conversation with the “starred” filter in the first search after the conversation is starred', async () => {
  expect((await find('quince', { starred: true })).total).toBe(0)
  await store.call('conversations.edit', { conversation: store.idOf({ source: 'chatgpt', key: 'a' }), starred: true })
  expect((await find('quince', { starred: true })).total).toBe(1)
})

it('finds a conversation by a tag’s name, and with a “tag:” filter, right after the tag is added', async () => {
  await store.call('tags.add', { target: store.idOf({ source: 'chatgpt', key: 'a' }), tag: 'orchard' })
  expect([(await find('orchard')).total, (await find('quince tag:orchard')).total]).toEqual([1, 1])
})

it('finds a note by its new text, and no longer by its old text, in the first search after an edit', async () => {
  const notesWith = async (word: string) => (await find(word)).items.map(({ note }) => note)
  const { id } = await store.call('notes.create', { target: store.idOf({ source: 'chatgpt', key: 'a' }), text: 'damson' })
  expect([await notesWith('damson'), await notesWith('greengage')]).toEqual([[id], []])
  await store.call('notes.update', { note: id, text: 'greengage' })
  expect([await notesWith('damson'), await notesWith('greengage')]).toEqual([[], [id]])
})

it('rejects a search that has an invalid cursor with “bad-request”, and an aborted search with the abort reason', async () => {
  await expect(find('quince', { cursor: 'AAAA' })).rejects.toMatchObject({ code: 'bad-request' })
  const cancelling = new AbortController()
  const cancelled = find('quince', {}, cancelling.signal)
  cancelling.abort(new Error('gone'))
  await expect(cancelled).rejects.toThrow('gone')
})

it('rejects a search with “too-many-requests” when 256 searches are already pending', async () => {
  const results = await Promise.allSettled(Array.from({ length: 257 }, () => find('medlar')))
  expect(results.filter(({ status }) => status === 'rejected')).toMatchObject([{ reason: { code: 'too-many-requests' } }])
})

it('tells an idle thread to drop its caches, and answers from it afterwards', async () => {
  const sent = vi.spyOn(threads[0], 'postMessage')
  whenIdle()
  expect(JSON.stringify(sent.mock.calls)).toContain('"rest"')
  sent.mockRestore()
  expect((await find('quince')).total).toBe(1)
  expect(threads).toHaveLength(1)
})

it('ends the thread after ten idle minutes', async () => {
  const exited = Promise.all(threads.map((thread) => once(thread, 'exit')))
  let idle = 0
  for (let step = 0; step < 2; step++) {
    idle += idleMs
    whenIdle()
  }
  await exited
  expect(idle).toBe(600_000)
})

it('starts another thread for the next search', { timeout: 60_000 }, async () => {
  expect((await find('quince')).total).toBe(1)
  expect(threads).toHaveLength(2)
})
