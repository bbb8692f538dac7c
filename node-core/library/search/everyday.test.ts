import { expect, it } from 'vitest'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import type { Conversation, Part, Role } from '../../contract/content.ts'

const chat = (key: string, role: Role = 'user', part: Part = { type: 'text', text: key }): Conversation => ({
  source: 'chatgpt',
  key,
  messages: [{ id: 'm', parent: null, role, parts: [part] }],
})
const find = async (store: TestStore, q: string, more = {}): Promise<string[]> =>
  (await store.call('search.find', { q, prefix: false, ...more })).items.map(({ snippet }) => snippet.text)

it.each([
  ['C++', ['use C++17'], ['use C#', 'plan C']],
  ['c#', ['use C#'], ['use C++', 'plan C']],
  ['.NET', ['.net', 'ASP.NET'], ['a net', 'example.net']],
  ['rm --force', ['rm --force'], ['rm']],
  ['FileSync', ['readFileSyncTwice'], ['file']],
  ['city', ['a rather large city', 'cities'], []],
  ['"city"', ['city'], ['cities']],
  ['wifi', ['the slow old wifi', 'Wi-Fi'], ['wi fi']],
  ['e-mail', ['send an e-mail', 'email'], ['mail']],
  ['20.11.1', ['prints v20.11.1'], ['v20 11 1', '120.11.1']],
  ['"node v20.11.1"', ['node 20.11.1'], ['node 20.11.2']],
  ['v20', ['prints v20.11.1'], ['20']],
  ['2026', ['عام ٢٠٢٦'], ['٢٠٢٥']],
  ['۲۰۲۶', ['in 2026'], []],
  ['"كتاب علي"', ['کتاب علی'], []],
  ['"اسكندريه"', ['إسكندرية'], []],
  ['قلم', ['القلم'], []],
  ['hot tea OR "oat milk"', ['hot tea', 'hot oat milk'], ['hot milk', 'tea']],
])('the query “%s” finds the texts %j in that order, and does not find %j', async (q, hits, others) => {
  await using store = await testStore()
  await store.import([...others, ...hits.toReversed()].map((text) => chat(text)))
  expect(await find(store, q)).toEqual(hits)
})

it('returns partial matches when the “nearest” search option is set and no text has all the query words', async () => {
  await using store = await testStore()
  await store.import(['what was that', 'soup', 'leek soup'].map((text) => chat(text)))
  const q = 'what was that leek soup'
  expect(await find(store, q)).toEqual([])
  expect(await find(store, q, { nearest: true })).toEqual(['leek soup', 'soup'])
  expect(await store.call('search.find', { q, nearest: true })).toHaveProperty('nearest', true)
  expect(await store.call('search.find', { q: 'leek soup', nearest: true })).not.toHaveProperty('nearest')
})

it('ranks search matches in titles and prompts above those in tool output', async () => {
  await using store = await testStore()
  const output: Part = { type: 'tool-result', text: 'ruby ruby' }
  await store.import([
    chat('a', 'assistant', output),
    chat('b', 'tool', output),
    { ...chat('is ruby any good'), title: 'On ruby' },
  ])
  expect(await find(store, 'ruby')).toEqual(['On ruby', 'is ruby any good', 'ruby ruby', 'ruby ruby'])
  expect(await find(store, 'ruby', { role: ['assistant'] })).toEqual(['ruby ruby'])
})

it('includes or excludes tagged conversations when a search query has a “tag:” or “-tag:” filter', async () => {
  await using store = await testStore()
  const tagged = { ...chat('plan beds'), title: 'Spring' }
  await store.import([tagged, chat('plan garden')])
  await store.call('tags.add', { target: store.idOf(tagged), tag: 'My garden' })
  expect(await find(store, 'tag:"my garden" OR tag:other')).toEqual(['Spring #My garden'])
  expect(await find(store, 'plan tag:"my garden"')).toEqual(['plan beds'])
  expect(await find(store, 'plan -tag:"my garden"')).toEqual(['plan garden'])
  const { next, total } = await store.call('search.find', { q: 'garden', limit: 1 })
  expect([total, await find(store, 'garden', { cursor: next })]).toEqual([2, ['plan garden']])
})

it.each([
  ['subtotal', 'cart\x1b[33m.\x1b[39msubtotal', 'cart.subtotal'],
  ['"subtotal"', '\x1b[01;31m\x1b[Ksub\x1b[m\x1b[Ktotal is 3', 'subtotal is 3'],
  ['"build failed"', '\x1b[1mbuild\x1b(B\x1b[m \x1b[31mfailed\x1b[0m', 'build failed'],
])('finds %s in a command’s coloured output, and shows the hit without the codes', async (q, text, shown) => {
  await using store = await testStore()
  await store.import([chat('a', 'tool', { type: 'tool-result', text })])
  expect(await find(store, q)).toEqual([shown])
  expect(await find(store, '31m OR 39m')).toEqual([])
})
