import { expect, it } from 'vitest'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import type { Conversation } from '../../contract/content.ts'

const chat = (key: string, ...texts: string[]): Conversation => ({
  source: 'chatgpt',
  key,
  messages: texts.map((text, at) => ({
    id: `${at}`,
    parent: at > 0 ? `${at - 1}` : null,
    role: 'user',
    parts: [{ type: 'text', text }],
  })),
})
const ask = (store: TestStore, q: string, more = {}) => store.call('search.find', { q, prefix: false, nearest: true, ...more })
const texts = async (store: TestStore, q: string): Promise<string[]> =>
  (await ask(store, q)).items.map(({ snippet }) => snippet.text)

it.each([
  ['paint', ['paint it', 'painted', 'painting'], ['painter']],
  ['studying', ['study', 'studied'], ['studio']],
  ['buy', ['bought'], []],
  ['"painted"', ['painted'], ['painting']],
  ['"oil painting"', ['oil painting'], ['oil painted']],
  ['oil -painted', ['oil painting'], ['oil painted']],
  ['Haus', ['Häuser und Gärten'], ['Hausarzt und Praxis']],
  ['instalar', ['la instalación de los paneles'], ['los instantes']],
  ['installer', ['installée et prête'], ['un instant et puis']],
  ['красный', ['красная'], ['краска']],
  ['Wie war das mit den Häusern?', ['ein Haus'], ['wie war das', 'this and that']],
  ['When did I repair the bicycle?', ['repairing bicycles', 'a bicycle'], ['when did I', 'the']],
  ["What is Lisbon's climate?", ['Lisbon'], ["it's what it is"]],
  ["Why can't I bake bread?", ['bread'], ["I can't swim"]],
  ['I’m sure it doesn’t rust, but we’ve tried', ['rusting'], ["I'm late", "it doesn't fit", 'we’ve left']],
  ["Why isn't size_t signed?", ['size_t'], ['size', "it isn't"]],
  ["Qu'est-ce que le chat boit-il dans l'herbe ?", ['il boit', 'une herbe'], ["qu'est-ce que c'est", 'il dort']],
  ["Qual è la temperatura dell'acqua?", ['acqua fredda'], ["dell'aria"]],
  ['東京の天気はどうですか', ['明日の天気', '東京駅'], ['どうですか']],
  ['Where is max_size set?', ['max_size'], ['max', 'size']],
  ['Where is "the who" playing?', ['the who'], ['who is the one']],
])('searching for the question “%s” finds the texts %j, and does not find the texts %j', async (q, hits, others) => {
  await using store = await testStore()
  await store.import([...others, ...hits].map((text) => chat(text, text)))
  expect((await texts(store, q)).sort()).toEqual(hits.toSorted())
})

it('ranks an exact match of the query “painted” above the inflected form “painting”, and highlights both', async () => {
  await using store = await testStore()
  await store.import([chat('a', 'painting painting'), chat('b', 'a wall that was painted long ago')])
  const { items } = await ask(store, 'painted')
  expect(items.map(({ snippet: { text, marks } }) => marks.map((mark) => text.slice(...mark)))).toEqual([
    ['painted'],
    ['painting', 'painting'],
  ])
})

it('ranks a conversation with all query words spread over several messages above a message with only some of the words', async () => {
  await using store = await testStore()
  const spread = ['we took the ferry', 'it was to Naxos', 'the tickets were cheap']
  await store.import([
    chat('single', 'two ferry tickets please', 'that sounds just fine', 'many thanks for that'),
    chat('other', 'Naxos'),
  ])
  // In two imports, so that the conversation lies in two segments.
  await store.import([chat('spread', ...spread.slice(0, 2))])
  await store.import([chat('spread', ...spread)])
  const { items } = await ask(store, 'How much were the ferry tickets to Naxos?')
  expect(items[0]?.conversation?.id).toBe(store.idOf(chat('spread')))
})

it('lists one search result from each matching conversation before a second result from any conversation', async () => {
  await using store = await testStore()
  const many = Array.from({ length: 6 }, (_, n) => `${n % 2 ? 'leek' : 'soup'} ${n}`)
  await store.import([chat('many', ...many), chat('one', 'leek pie'), ...['a', 'b', 'c'].map((text) => chat(text, text))])
  await store.call('notes.create', { text: 'soup spoons' })
  const whole = await ask(store, 'leek soup')
  expect(new Set(whole.items.slice(0, 3).map(({ conversation }) => conversation?.id)).size).toBe(3)
  const paged = []
  for (let page = await ask(store, 'leek soup', { limit: 3 }); ;) {
    paged.push(...page.items)
    if (!page.next) break
    page = await ask(store, 'leek soup', { limit: 3, cursor: page.next })
  }
  expect(paged).toEqual(whole.items)
  expect(paged).toHaveLength(8)
})

it('follows the exact hits with one hit of each nearest conversation, on pages of any size', async () => {
  await using store = await testStore()
  await store.import([
    chat('exact', 'sourdough in the oven', 'an oven for sourdough', 'a cold oven'),
    chat('spread', 'my sourdough is flat', 'preheat the oven'),
    chat('partial', 'clean the oven'),
    chat('unrelated', 'a bicycle'),
  ])
  const whole = await ask(store, 'sourdough oven')
  expect(whole.items.map(({ conversation }) => conversation?.id)).toEqual(
    ['exact', 'exact', 'spread', 'partial'].map((key) => store.idOf(chat(key))),
  )
  expect(whole.items.map(({ nearest }) => nearest)).toEqual([undefined, undefined, true, true])
  expect([whole.total, whole.nearest]).toEqual([2, undefined])
  for (const limit of [1, 2, 3, 4]) {
    const pages = [await ask(store, 'sourdough oven', { limit })]
    for (const { next: cursor } of pages) if (cursor) pages.push(await ask(store, 'sourdough oven', { limit, cursor }))
    expect(pages.flatMap(({ items }) => items)).toEqual(whole.items)
  }
  expect((await ask(store, 'sourdough oven', { nearest: false })).items).toHaveLength(2)
  expect((await ask(store, 'sourdough oven', { conversation: store.idOf(chat('exact')) })).items).toHaveLength(2)
})

it('names a word that matched only as a typo, but not another form of it or a look-alike of a common word', async () => {
  await using store = await testStore()
  await store.import([chat('a', 'a coffee Break'), chat('b', 'painting', 'wall', 'wall', 'wall'), chat('c', 'a tea walk')])
  const corrections = async (q: string) => (await ask(store, q)).items.flatMap(({ corrected = [] }) => corrected)
  expect(await corrections('bread')).toEqual([{ typed: 'bread', found: 'break' }])
  expect(await corrections('painted')).toEqual([])
  expect(await corrections('tea wall')).toEqual([])
})
