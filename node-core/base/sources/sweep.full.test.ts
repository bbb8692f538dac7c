import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { contextOf } from '../../../tests/kit/store/context.ts'
import { testStore } from '../../../tests/kit/store/store.ts'
import { VivimError } from '../../contract/errors.ts'
import { currentAllowance } from '../allowance.ts'
import { createCache } from '../cache/index.ts'
import { defineCollection, lastWriter } from '../records/index.ts'
import type { SourceRule } from '../source-rule.ts'
import { createSweep } from './sweep.ts'

const schema = z.object({ key: z.string(), text: z.string(), from: z.array(z.string()).optional() })
type Excerpt = z.output<typeof schema>
const keeping = { conversations: ({ from }: Excerpt) => from }
const erasing = { ...keeping, withoutText: (one: Excerpt) => (one.text ? { ...one, text: '' } : one) }
const collectionOf = (name: string, source: SourceRule<Excerpt>) =>
  defineCollection({ name, source, subject: 'none', schema, merge: lastWriter, repeated: 'bookkeeping' })
const titles = collectionOf('test.title', erasing)
const sent = collectionOf('test.sent', { conversations: () => expect.unreachable('A sweep reads only what it may erase.') })

const excerpt = (key: string, from?: string[]): Excerpt => ({ key, text: 'text', from })
const samples = [excerpt('mixed', ['kept', 'deleted']), excerpt('kept', ['kept']), excerpt('unknown')]
const keysWithText = (all: Excerpt[]): string[] => all.flatMap(({ key, text }) => (text ? key : [])).sort()

/** The conversation `deleted` is deleted. */
async function setUp() {
  const store = await testStore()
  onTestFinished(store[Symbol.asyncDispose])
  const { context, records, errors } = contextOf(store)
  const { account } = store
  const state = { last: 1 as number | undefined, isOpen: true, sweeps: 0, beforeAnswer: async (): Promise<unknown> => undefined }
  const otherAccount = { ...account, id: 9, did: 'did:key:other' as never }
  const sweep = createSweep(
    { ...context, accounts: () => (state.isOpen ? [otherAccount, account] : [otherAccount]) },
    {
      async lastDeletion(id) {
        if (id !== account.id) return undefined
        state.sweeps++
        return state.last
      },
      async deletedAmong(_, conversations) {
        expect(['kept', 'deleted']).toEqual(expect.arrayContaining([...conversations]))
        if (conversations.length > 0) await state.beforeAnswer()
        return new Set(conversations.filter((id) => id === 'deleted'))
      },
    },
  )
  const put = (values: Excerpt[], collection = titles) =>
    records.update((batch) => {
      for (const value of values) batch.put(collection, value.key, value)
    })
  const withText = async (collection = titles) => keysWithText((await records.all(collection)).map(({ value }) => value))
  function run(): Promise<void> {
    sweep.start()
    return sweep.finish()
  }
  return { store, context, account, records, errors, state, sweep, put, withText, run }
}

describe('records', () => {
  it('erases the text of which one source is deleted, if the collection’s rule says so', async () => {
    const { put, run, withText, errors } = await setUp()
    for (const collection of [titles, sent]) await put(samples, collection)
    await run()
    expect([await withText(), await withText(sent), errors]).toEqual([['kept', 'unknown'], ['kept', 'mixed', 'unknown'], []])
  })

  it('does not bring back a record that was deleted during the sweep', async () => {
    const { put, run, records, state, errors } = await setUp()
    await put([excerpt('gone', ['deleted'])])
    state.beforeAnswer = () => records.update((batch) => batch.delete(titles, 'gone'))
    await run()
    expect([await records.count(titles), errors]).toEqual([0, []])
  })
})

describe('caches', () => {
  async function withCache(source: SourceRule<Excerpt>, values: Excerpt[]) {
    const { context, account, run, errors } = await setUp()
    const limits = () => ({ items: Infinity, bytes: Infinity })
    const time = ({ from }: Excerpt) => (from?.includes('deleted') ? 0 : 1)
    const cache = createCache(context, { name: 'test.draft', subject: 'none', source, time, limits })
    for (const value of values) await cache.put(account.did, value.key, value)
    const versions = async () => (await cache.scan(account.did, { limit: 1000 })).rows
    const before = new Set((await versions()).map(({ version }) => version))
    await run()
    expect(errors).toEqual([])
    const written = (await versions()).filter(({ version }) => !before.has(version)).map((row) => row.open()?.key)
    return { written, items: (await cache.list(account.did, { limit: 1000 })).items }
  }

  it('erases the text of which one source is deleted, and writes nothing else', async () => {
    const { items, written } = await withCache(erasing, [...samples, { key: 'erased', text: '', from: ['deleted'] }])
    expect([keysWithText(items), written]).toEqual([['kept', 'unknown'], ['mixed']])
  })

  it('reaches a value beyond the first page', async () => {
    const newer = Array.from({ length: 200 }, (_, n) => excerpt(String(n)))
    expect((await withCache(erasing, [...newer, excerpt('oldest', ['deleted'])])).written).toEqual(['oldest'])
  })

  it('leaves a cache alone whose rule erases nothing', async () => {
    expect((await withCache(keeping, samples)).written).toEqual([])
  })
})

describe('a feature’s own eraser', () => {
  it('runs once for each deletion, and again after its account was closed', async () => {
    const { sweep, run, state, account } = await setUp()
    const seen: unknown[] = []
    sweep.add(async () => void seen.push(state.last))
    for (state.last of [undefined, 1, 1, undefined, 2]) await run()
    sweep.closeAccount(account)
    await run()
    expect(seen).toEqual([1, 2, 2])
  })

  it('may exceed the quota', async () => {
    const { sweep, run } = await setUp()
    const allowances: number[] = []
    sweep.add(async () => void allowances.push(currentAllowance()))
    await run()
    expect(allowances).toEqual([Infinity])
  })

  it('runs again after an error, which is logged unless it only postpones the work', async () => {
    const { sweep, run, errors } = await setUp()
    for (const code of ['unavailable', 'forbidden', 'event-revoked', 'storage-full'] as const) {
      let hasFailed = false
      sweep.add(async () => {
        if (hasFailed) return
        hasFailed = true
        throw new VivimError(code)
      })
      await run()
      expect(hasFailed).toBe(true)
    }
    expect(errors).toMatchObject([{ code: 'storage-full' }])
  })
})

it('sweeps after each event that may leave text to erase, and after no other', async () => {
  const { store, sweep, state, account, put, errors } = await setUp()
  async function expectSweeps(count: number, event: () => unknown): Promise<void> {
    state.sweeps = 0
    await event()
    await sweep.finish()
    expect(state.sweeps, String(event)).toBe(count)
  }
  const capture = () => store.call('library.capture', { text: 'text' })
  await expectSweeps(0, () => sweep.openAccount(account))
  await expectSweeps(1, () => sweep.startOffline())
  await expectSweeps(1, () => sweep.openAccount(account))
  await expectSweeps(0, capture)
  await expectSweeps(1, async () => store.call('conversations.delete', { conversation: (await capture()).id }))
  await expectSweeps(1, () => put([excerpt('kept', ['kept'])]))
  await expectSweeps(0, () => put([excerpt('kept', ['kept'])], sent))
  await expectSweeps(0, () => [sweep.openAccount(account), sweep.closeAccount(account)])
  state.isOpen = false
  await expectSweeps(0, () => sweep.openAccount(account))
  await expectSweeps(0, () => put([excerpt('kept', ['kept'])]))
  expect(errors).toEqual([])
})

it('finishes a sweep that is due before it stops', async () => {
  const { sweep, put, withText } = await setUp()
  await put([excerpt('due', ['deleted'])])
  await sweep.stop()
  expect(await withText()).toEqual([])
})
