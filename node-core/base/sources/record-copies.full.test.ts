import { expect, it } from 'vitest'
import { z } from 'zod'
import { contextOf } from '../../../tests/kit/store/context.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { everything } from '../../contract/owner-scope.ts'
import { type Collection, lastWriter } from '../records/index.ts'
import { closedCopies, copiesIn, copiesOf } from './record-copies.ts'

const schema = z.object({ text: z.string(), from: z.array(z.string()).optional() })
type Excerpt = z.output<typeof schema>
const rule = { conversations: ({ from }: Excerpt) => from }
const excerpts: Collection<Excerpt> = { name: 'test.excerpt', source: rule, subject: 'none', schema, merge: lastWriter }

async function storing(store: TestStore, sources: Record<string, string[] | undefined>) {
  const { context, records } = contextOf(store)
  const put = (key: string, value: Excerpt) => records.update((batch) => batch.put(excerpts, key, value))
  await records.update((batch) => {
    for (const [key, from] of Object.entries(sources)) batch.put(excerpts, key, { text: 'text', from })
  })
  const list = async (collection = excerpts) =>
    (await copiesIn(context, store.account.did, collection)).toSorted((a, b) => a.key.localeCompare(b.key))
  return { context, put, list }
}

it('lists the records whose sources are named or unknown', async () => {
  await using store = await testStore()
  const { list } = await storing(store, { named: ['a'], unknown: undefined, own: [] })
  expect(await list()).toMatchObject([
    { key: 'named', sources: ['a'], isErasable: false },
    { key: 'unknown', sources: undefined },
  ])
})

it('marks a record as erasable only while it has text to erase', async () => {
  await using store = await testStore()
  const { list, put } = await storing(store, { full: ['a'] })
  await put('erased', { text: '', from: ['a'] })
  const withoutText = (one: Excerpt) => (one.text ? { ...one, text: '' } : one)
  expect(await list({ ...excerpts, source: { ...rule, withoutText } })).toMatchObject([
    { isErasable: false },
    { isErasable: true },
  ])
})

it.each<[string, Partial<Collection<Excerpt>>]>([
  ['a collection that copies no text', { source: 'none' }],
  ['a record that does not match the schema', { schema: z.never() }],
])('lists nothing for %s', async (_, change) => {
  await using store = await testStore()
  const { list } = await storing(store, { named: ['a'] })
  expect(await list({ ...excerpts, ...change })).toEqual([])
})

it('lists more than a page, and after a change reads only the changed record', async () => {
  await using store = await testStore()
  const { list, put } = await storing(store, Object.fromEntries(Array.from({ length: 102 }, (_, n) => [n, n ? ['a'] : []])))
  const read: string[] = []
  function conversations({ text, from }: Excerpt) {
    read.push(text)
    return from
  }
  const counting = { ...excerpts, source: { conversations } }
  expect(await list(counting)).toHaveLength(101)
  await put('1', { text: 'changed', from: ['b'] })
  read.length = 0
  expect((await list(counting)).map(({ sources }) => sources)).toEqual([['b'], ...Array(100).fill(['a'])])
  expect(read).toEqual(['changed'])
})

it('finds the copies of a conversation among records with several sources', async () => {
  await using store = await testStore()
  const { context } = await storing(store, { mixed: ['a', 'b'], other: ['b'], unknown: undefined })
  expect(await copiesOf(context, store.account.did, excerpts, ['a'])).toEqual(['mixed'])
})

it('closes the copies that the scope refuses', async () => {
  await using store = await testStore()
  const { context } = await storing(store, { open: ['a'], closed: ['b'] })
  const scope = async () => ({ ...(await everything()), openCopies: async (all) => all.map(([source]) => source === 'a') })
  expect(await closedCopies(context, { account: store.account.did, scope }, excerpts)).toEqual(new Set(['closed']))
})

it('reads no record for a scope that closes no copy', async () => {
  const context = { records: () => expect.unreachable() }
  expect(await closedCopies(context, { account: 'did:key:ada' as never, scope: everything }, excerpts)).toEqual(new Set())
})
