import { expect, it } from 'vitest'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import type { Conversation } from '../../contract/content.ts'

/** A text that begins with `$` is a tool's output. */
const chat = (title: string, ...texts: string[]): Conversation => ({
  source: 'chatgpt',
  key: title,
  title,
  messages: texts.map((text, at) => ({
    id: `${at}`,
    parent: at > 0 ? `${at - 1}` : null,
    role: text.startsWith('$') ? 'tool' : at % 2 ? 'assistant' : 'user',
    parts: [text.startsWith('$') ? { type: 'tool-result', text } : { type: 'text', text }],
  })),
})
const ask = (store: TestStore, q: string, more = {}) =>
  store.call('search.find', { q, prefix: false, nearest: true, perConversation: true, ...more })
const titles = async (store: TestStore, q: string, more = {}) =>
  (await ask(store, q, more)).items.map(({ conversation }) => conversation?.title)

const everyday = [
  chat('Japan in spring', 'Which hotel is near the station?', 'The hotel by the river.'),
  chat('Car', 'My Golf squeals', 'The brakes are worn.'),
  chat('Rome', 'A hotel in Rome'),
  chat('Bicycle', 'Adjust the brakes'),
]

it('counts a conversation as a match if its title and messages have all the words together', async () => {
  await using store = await testStore()
  await store.import(everyday)
  const { items, total, nearest } = await ask(store, 'japan hotel')
  expect([total, nearest]).toEqual([1, undefined])
  expect(items).toMatchObject([
    { kind: 'message', passages: 2, also: [{ kind: 'title', snippet: { text: 'Japan in spring' } }] },
    { conversation: { title: 'Rome' }, nearest: true },
  ])
  expect(items[0]?.nearest).toBeUndefined()
  expect(await titles(store, 'japan hotel', { nearest: false })).toEqual(['Japan in spring'])
})

it('gives the passages that have the words between them', async () => {
  await using store = await testStore()
  await store.import(everyday)
  const [first] = (await ask(store, 'golf brakes')).items
  expect([first, ...(first?.also ?? [])].map((one) => one?.snippet.text)).toEqual(['My Golf squeals', 'The brakes are worn.'])
})

it('says that nothing has all the words only if no conversation does', async () => {
  await using store = await testStore()
  await store.import(everyday)
  expect(await ask(store, 'golf hotel')).toMatchObject({ total: 3, nearest: true })
  expect(await ask(store, 'golf hotel', { nearest: false })).toEqual({ items: [], next: null, total: 0 })
})

it('lists each conversation once, on pages of any size', async () => {
  await using store = await testStore()
  await store.import([...everyday, chat('Ladders', ...Array.from({ length: 30 }, (_, n) => `hotel ladder ${n}`))])
  await store.call('tags.add', { target: store.idOf(chat('Car')), tag: 'hotel' })
  for (const order of ['rank', 'newest']) {
    const whole = await ask(store, 'hotel', { order })
    expect(whole.items.map(({ conversation }) => conversation?.title).sort()).toEqual([
      'Car',
      'Japan in spring',
      'Ladders',
      'Rome',
    ])
    const pages = [await ask(store, 'hotel', { order, limit: 1 })]
    for (const { next: cursor } of pages) if (cursor) pages.push(await ask(store, 'hotel', { order, limit: 1, cursor }))
    expect(pages.flatMap(({ items }) => items)).toEqual(whole.items)
  }
})

const error = 'dial unix socket: connection refused by peer'
const sessions = [
  chat('Failing', 'run it', `$ first try\n${error}`, 'trying again', `$ second try\n${error}`, 'The daemon was not running.'),
  ...Array.from({ length: 6 }, (_, n) =>
    chat(`Talk ${n}`, 'how do we fix the peer connection', 'a socket was refused, so dial again on unix to fix it'),
  ),
]

it.each([true, false])('ranks an error in tool output first when a question quotes it (perConversation: %s)', async (grouped) => {
  await using store = await testStore()
  await store.import([...sessions, ...everyday, chat('Filler', ...Array.from({ length: 40 }, (_, n) => `line ${n}`))])
  expect((await titles(store, `how did we fix ${error}`, { perConversation: grouped }))[0]).toBe('Failing')
})

it('leads to the last place where the error occurred', async () => {
  await using store = await testStore()
  await store.import(sessions.slice(0, 1))
  expect((await ask(store, `how did we fix ${error}`)).items[0]?.snippet.text).toContain('second try')
})

const frames = Array.from({ length: 200 }, (_, n) => `  File "/srv/app/module_${n}.py", line ${n}, in -step_${n} tag:x`).join(
  '\n',
)
it.each([
  ['first', `${error}\n${frames}`],
  ['last', `Traceback (most recent call last):\n${frames}\n${error}`],
])('finds the error of a stack trace of over 10,000 characters that has it in its %s line', async (_, trace) => {
  await using store = await testStore()
  await store.import([...sessions, ...everyday])
  expect(trace.length).toBeGreaterThan(10_000)
  expect((await titles(store, trace))[0]).toBe('Failing')
})

it.each(['x'.repeat(10_000), '東京'.repeat(5000), '- '.repeat(5000), '😀'.repeat(5000)])(
  'accepts a long query of any shape (%#)',
  async (q) => {
    await using store = await testStore()
    expect((await ask(store, q)).total).toBe(0)
  },
)

it('keeps a conversation that began before a date filter first, if it has all the words and a match within the dates', async () => {
  const day = (number: number) => Date.UTC(2025, 0, number)
  const dated = (one: Conversation, ...days: number[]): Conversation => ({
    ...one,
    created: day(days[0] ?? 0),
    messages: one.messages.map((message, at) => ({ ...message, time: day(days[at] ?? 0) })),
  })
  await using store = await testStore()
  await store.import([
    dated(chat('Japan in spring', 'Where does the Shinkansen stop?', 'Book a hotel by the river.'), 1, 20),
    dated(chat('Prices', 'Which hotel in Japan is the cheapest?'), 21),
    dated(chat('Last year', 'A hotel in Japan near the Shinkansen', 'Thanks'), 2, 22),
  ])
  const { items, total } = await ask(store, 'japan shinkansen hotel', { from: day(10) })
  expect(total).toBe(1)
  expect(items.map(({ conversation, time, nearest }) => [conversation?.title, time, nearest])).toEqual([
    ['Japan in spring', day(20), undefined],
    ['Prices', day(21), true],
  ])
})
