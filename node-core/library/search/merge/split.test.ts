import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { openMemoryStorage } from '../../../adapters/storage-memory/storage.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { SearchDocument } from '../../../ports/documents.ts'
import type { Transactor } from '../../../ports/storage.ts'
import { parseQuery } from '../../../text/search/query.ts'
import { account, append, arbitraries, random, remove, sealer } from '../index.fixture.ts'
import { searchIndex } from '../matching/search.ts'
import { BlockCache } from '../segments/cache.ts'
import { type LiveSegment, searchMigration, selectLive } from '../tables.ts'
import { mergeOnce } from './merge.ts'
import type { MergePolicy } from './merge-plan.ts'

const open = () => openMemoryStorage({ migrations: [{ version: 1, name: 'search', sql: searchMigration }] })
const segmentsOf = (storage: Transactor) => storage.all<LiveSegment>(selectLive, [account])
const sizesOf = async (storage: Transactor) => (await segmentsOf(storage)).map(({ documents }) => documents).sort((a, b) => a - b)
const hitsOf = async (reader: Transactor, text: string, filter = {}) =>
  (
    await searchIndex({ reader, sealer, account, cache: new BlockCache(1 << 20) }).search(parseQuery(text), {
      limit: 1000,
      ...filter,
    })
  ).hits
async function mergeAll(storage: Transactor, policy: Partial<MergePolicy>): Promise<void> {
  while (await mergeOnce(storage, account, sealer, random, policy, new AbortController().signal));
}
/** Each has two messages. */
const chats = (count: number, first = 1): SearchDocument[] =>
  Array.from({ length: 2 * count }, (_, n) => ({
    conversation: first + (n >> 1),
    ordinal: n & 1,
    time: 1_600_000_000,
    role: 1,
    text: `fugue number${n}`,
  }))
/** The store, which calls `before` at the start of each transaction. */
const watched = (storage: Transactor, before: () => void): Transactor => ({
  all: (sql, parameters) => storage.all(sql, parameters),
  get: (sql, parameters) => storage.get(sql, parameters),
  iterate: (sql, parameters) => storage.iterate(sql, parameters),
  async transaction(work) {
    before()
    return await storage.transaction(work)
  },
})

it('gives the same hits and scores after segments are split and merged', async () => {
  const { anyDocuments, anyQuery } = arbitraries(fc)
  const anyQueries = fc.array(anyQuery, { minLength: 4, maxLength: 4 })
  await fc.assert(
    fc.property(anyDocuments, anyQueries, fc.integer({ min: 1, max: 12 }), async (documents, queries, maxDocuments) => {
      await using split = await open()
      await using whole = await open()
      await append(split, documents.slice(0, 25))
      await append(split, documents.slice(25))
      await remove(split, 3, 'all')
      await mergeAll(split, { maxDocuments, smallCount: 3 })
      await mergeAll(split, { maxDocuments, purge: true })
      await append(
        whole,
        documents.filter(({ conversation }) => conversation !== 3),
      )
      expect(Math.max(0, ...(await sizesOf(split)))).toBeLessThanOrEqual(maxDocuments)
      for (const text of queries)
        for (const filter of [{}, { model: 'model-1' }])
          expect(await hitsOf(split, text, filter)).toEqual(await hitsOf(whole, text, filter))
    }),
    { numRuns: 25 },
  )
})

it('splits a segment in two rounds when one round would write more than 64', async () => {
  await using storage = await open()
  await append(storage, chats(128))
  await mergeAll(storage, { maxDocuments: 2 })
  expect(await sizesOf(storage)).toEqual(Array(128).fill(2))
  expect(await hitsOf(storage, 'number255')).toContainEqual(expect.objectContaining({ conversation: 128, ordinal: 1 }))
})

it('merges small segments only up to the maximum size', async () => {
  await using storage = await open()
  for (let chat = 1; chat <= 20; chat++) await append(storage, chats(1, chat))
  await mergeAll(storage, { maxDocuments: 10, smallCount: 2 })
  expect(await sizesOf(storage)).toEqual([10, 10, 10, 10])
})

it('leaves every document searchable when a full disk interrupts a split at any transaction', async () => {
  await using storage = await open()
  await append(storage, chats(6))
  for (let cut = 0; (await sizesOf(storage)).length === 1; cut++) {
    let left = cut
    const failing = watched(storage, () => {
      if (left-- <= 0) throw new VivimError('storage-full')
    })
    await mergeAll(failing, { maxDocuments: 4 }).catch((error) => expect(error).toMatchObject({ code: 'storage-full' }))
    expect(await hitsOf(storage, 'fugue')).toHaveLength(12)
  }
  await mergeAll(storage, { maxDocuments: 4 })
  expect(await storage.all('SELECT documents FROM search_segment')).toEqual(Array(3).fill({ documents: 4 }))
})

it.each([4, 40])('purges a chat from %i segments by rewriting one, in at most eight transactions', async (count) => {
  await using storage = await open()
  await append(storage, chats(2 * count))
  await mergeAll(storage, { maxDocuments: 4 })
  const before = new Set((await segmentsOf(storage)).map(({ id }) => id.toHex()))
  await remove(storage, 3, 'all')
  let transactions = 0
  await mergeAll(
    watched(storage, () => transactions++),
    { maxDocuments: 4, purge: true },
  )
  expect((await segmentsOf(storage)).filter(({ id }) => !before.has(id.toHex()))).toMatchObject([{ documents: 2 }])
  expect(transactions).toBeLessThanOrEqual(8)
  expect(await storage.all('SELECT * FROM search_deleted')).toEqual([])
})
