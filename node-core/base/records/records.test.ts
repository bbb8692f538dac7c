import { Readable } from 'node:stream'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { eventsOf } from '../../../tests/kit/store/replica.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { otherDevice } from '../../../tests/kit/sync/other-device.ts'
import { backfillerOf, fillOf, transportOf } from '../../../tests/kit/sync/synced-stores.ts'
import { backfillOnce } from '../../account/sync/fill-peer.ts'
import { blobId } from '../../contract/api/fields.ts'
import { snippetPart } from '../../contract/library/snippet.ts'
import type { Reader, Value } from '../../ports/storage.ts'
import { blobsInUse, orphanedBlobs } from '../files/index.ts'
import { defineCollection } from './collection.ts'
import { createRecords } from './records.ts'

const limits = defineCollection({
  name: 'test.limit',
  source: 'none',
  subject: 'none',
  schema: z.object({ n: z.int(), blob: blobId.optional() }),
  group: ({ n }) => (n % 2 ? 'odd' : 'even'),
  sort: ({ n }) => n,
  blobs: ({ blob }) => (blob ? [blob] : []),
  merge: (older, newer) => (older.n < newer.n ? older : newer),
  repeated: 'bookkeeping',
})
const recordsOf = ({ reader, account, keys, writer }: TestStore) =>
  createRecords({ reader, account: account.id, keys: () => keys, append: writer.append })
const set = (store: TestStore, key: string, n: number | null) =>
  recordsOf(store).update((batch) => (n === null ? batch.delete(limits, key) : batch.put(limits, key, { n })))
const accept = async (store: TestStore, events: Parameters<TestStore['writer']['accept']>[1]) =>
  (await store.writer.accept(1, events, 'none')).flatMap(({ code }) => code ?? [])
async function sync(a: TestStore, b: TestStore) {
  expect([await accept(a, await eventsOf(b)), await accept(b, await eventsOf(a))]).toEqual([[], []])
}
const storedDigests = async (store: TestStore, type: string) =>
  (
    await store.reader.all<{ digest: Uint8Array }>(
      'SELECT k.digest FROM chunk k JOIN event e USING (account, position) WHERE e.type = ? AND k.sealed IS NOT NULL',
      [type],
    )
  ).map(({ digest }) => digest)

it('omits old values from a record group’s listing after one record is overwritten and another is deleted', async () => {
  await using store = await testStore()
  for (const n of [1, 2, 3, 5, 7]) await set(store, `k${n}`, n)
  await set(store, 'k1', 9)
  await set(store, 'k7', null)
  const first = await recordsOf(store).list(limits, { group: 'odd', limit: 2 })
  expect(first.items.map(({ key }) => key)).toEqual(['k1', 'k5'])
  expect(await recordsOf(store).list(limits, { group: 'odd', cursor: first.next ?? '' })).toEqual({
    items: [{ key: 'k3', value: { n: 3 } }],
    next: null,
  })
  expect(await storedDigests(store, 'social.recorded')).toHaveLength(4)
})

it('runs record updates one at a time, and writes nothing when an update throws', async () => {
  await using store = await testStore()
  const records = recordsOf(store)
  const increment = (fail: boolean) =>
    records.update(async (batch) => {
      batch.put(limits, 'k', { n: ((await batch.get(limits, 'k'))?.n ?? 0) + 1 })
      if (fail) throw new Error('failed')
    })
  await Promise.allSettled([false, true, false, false].map(increment))
  expect(await records.get(limits, 'k')).toEqual({ n: 3 })
})

/** Records whose appends are listed in `appends`, each as the number of parts in its events. */
function counted({ reader, account, keys, writer }: TestStore) {
  const appends: number[][] = []
  const records = createRecords({
    reader,
    account: account.id,
    keys: () => keys,
    append(id, changes, ...rest) {
      appends.push(changes.map(({ parts }) => parts.length))
      return writer.append(id, changes, ...rest)
    },
  })
  return { records, appends }
}

it('batches four concurrent updates of 5 records each into a single append to the event log', async () => {
  await using store = await testStore()
  const { records, appends } = counted(store)
  const write = (subject: string) =>
    records.update(
      (batch) => {
        for (let n = 0; n < 5; n++) batch.put(limits, `${subject} ${n}`, { n })
      },
      { subject },
    )
  await Promise.all([...'abcd'].map(write))
  expect(appends).toEqual([[15, 5]])
  expect(await records.count(limits)).toBe(20)
})

it('loses no counter increment when updates that lock one record run concurrently with updates that lock all records', async () => {
  await using store = await testStore()
  const records = recordsOf(store)
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.constantFrom('x', 'y'), fc.boolean()), { minLength: 8 }), async (steps) => {
      const total = async () => (await records.all(limits)).reduce((sum, { value }) => sum + value.n, 0)
      const before = await total()
      const increments = steps.map(([key, isNamed]) =>
        records.update(
          async (batch) => batch.put(limits, key, { n: ((await batch.get(limits, key))?.n ?? 0) + 1 }),
          isNamed ? { subject: key } : {},
        ),
      )
      await Promise.all(increments)
      expect(await total()).toBe(before + steps.length)
    }),
    { seed: 1, numRuns: 10 },
  )
})

it('still stores two valid concurrent record updates when a third is rejected for an overlong key', async () => {
  await using store = await testStore()
  const records = recordsOf(store)
  const write = (key: string) => records.update((batch) => batch.put(limits, key, { n: 1 }), { subject: key })
  const results = await Promise.allSettled(['a', 'too long'.repeat(1000), 'b'].map(write))
  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled'])
  expect(await records.count(limits)).toBe(2)
})

it('reuses a cached query result until the queried collection or the whole cache is invalidated', async () => {
  await using store = await testStore()
  const records = recordsOf(store)
  let loads = 0
  const read = () => records.cached([limits], 'loads', async () => ++loads)
  const results = [await read()]
  for (const changed of [[{ collection: 'other', key: 'k' }], [{ collection: limits.name, key: 'k' }], [], undefined]) {
    records.invalidate(changed)
    results.push(await read())
  }
  expect(results).toEqual([1, 1, 2, 2, 3])
})

it('drops only the cached results that name no collection after a change to the library', async () => {
  await using store = await testStore()
  const records = recordsOf(store)
  let loads = 0
  const read = () => Promise.all([[limits], []].map((collections) => records.cached(collections, 'loads', async () => ++loads)))
  expect(await read()).toEqual([1, 2])
  records.invalidate(undefined, true)
  expect(await read()).toEqual([1, 3])
})

it('uses a database index to read and count records, even when the store has no query statistics', async () => {
  await using store = await testStore()
  const steps: string[] = []
  async function all<Row>(sql: string, parameters?: readonly Value[]): Promise<Row[]> {
    const plan = await store.reader.all<{ detail: string }>(`EXPLAIN QUERY PLAN ${sql}`, parameters)
    steps.push(...plan.map(({ detail }) => detail))
    return []
  }
  const reader: Reader = { all, get: (...query) => all(...query).then(() => undefined), iterate: store.reader.iterate }
  const records = createRecords({ reader, account: 1, keys: () => store.keys, append: store.writer.append })
  for (const group of [undefined, 'odd']) await Promise.all([records.count(limits, group), records.all(limits, group)])
  await Promise.all([records.get(limits, 'k'), records.getMany(limits, ['j', 'k']), records.countMany(limits, ['odd', 'even'])])
  expect(steps.filter((step) => step.includes('record_by_')).length).toBeGreaterThan(10)
  expect(steps.filter((step) => /\(account=\?\)|^SCAN [ro]\b/.test(step))).toEqual([])
})

it('commits SQL statements and records of one update atomically, storing no record when a statement fails', async () => {
  await using store = await testStore()
  const records = recordsOf(store)
  const write = (name: number, n?: number) =>
    records.update((batch) => {
      if (n) batch.put(limits, 'k', { n })
      const sql = 'INSERT INTO delivery_seen (account, name, created) VALUES (?, ?, 0)'
      batch.execute({ sql, parameters: [store.account.id, Uint8Array.of(name)] })
    })
  await write(1, 1)
  await expect(write(1, 2)).rejects.toMatchObject({ code: 'internal' })
  await write(2)
  expect(await records.get(limits, 'k')).toEqual({ n: 1 })
  expect(await store.reader.all('SELECT name FROM delivery_seen')).toHaveLength(2)
})

it('resolves two nodes’ concurrent writes to one record with the collection’s merge function when the nodes sync', async () => {
  await using a = await testStore()
  await using b = await testStore({ replicaOf: a, seed: 'b' })
  await set(a, 'k', 1)
  await set(b, 'k', 2)
  await sync(a, b)
  expect(await recordsOf(b).all(limits)).toEqual([{ key: 'k', value: { n: 1 } }])
  await set(b, 'single', 5)
  expect(await recordsOf(b).getMany(limits, ['k', 'absent', 'single'])).toEqual([{ n: 1 }, undefined, { n: 5 }])
  await set(b, 'k', 8)
  await sync(a, b)
  expect(await recordsOf(a).get(limits, 'k')).toEqual({ n: 8 })
})

it('gives two nodes the same records after any order of writes and syncs, and a rebuild of their tables', async () => {
  const step = fc.tuple(fc.constantFrom('a', 'b', 'sync'), fc.constantFrom('x', 'y'), fc.option(fc.nat(9)))
  await fc.assert(
    fc.property(fc.array(step, { minLength: 6 }), async (steps) => {
      await using a = await testStore()
      await using b = await testStore({ replicaOf: a, seed: 'b' })
      for (const [who, key, n] of steps) await (who === 'sync' ? sync(a, b) : set(who === 'a' ? a : b, key, n))
      await sync(a, b)
      await a.writer.rebuild(1, 'records', true)
      await b.writer.rebuild(1, 'library', true)
      expect(await recordsOf(a).all(limits)).toEqual(await recordsOf(b).all(limits))
      expect([await backfillerOf(a).count(1), await backfillerOf(b).count(1)]).toEqual([0, 0])
    }),
    { seed: 1, numRuns: 10 },
  )
})

it('marks a stored file as unused only after the last record that references the file is deleted', async () => {
  await using a = await testStore()
  await using b = await testStore({ replicaOf: a, seed: 'b' })
  const { id: blob } = await a.blobs.put(a.account.did, Readable.from([Buffer.from('avatar')]))
  for (const key of ['x', 'y']) await recordsOf(a).update((batch) => batch.put(limits, key, { n: 1, blob }))
  await set(a, 'x', null)
  expect(await blobsInUse(a.reader, 1, a.keys)).toEqual(new Set([blob]))
  await sync(a, b)
  await b.writer.rebuild(1, 'library', true)
  await backfillOnce(fillOf(b, transportOf(a)), new AbortController().signal)
  expect(await b.blobs.size(b.account.did, blob)).toBe(6)
  await set(a, 'y', null)
  expect(await orphanedBlobs(a.reader, 1, a.keys)).toMatchObject([{ id: blob }])
})

it('rejects events that create a share or erase social data when the writing device lacks the share permission', async () => {
  await using store = await testStore()
  await set(store, 'k', 1)
  const chunks = await storedDigests(store, 'social.recorded')
  const other = await otherDevice(store, 1, ['read', 'write'])
  await accept(store, [other.grant])
  for (const type of ['social.erased', 'share.created'])
    expect(await accept(store, [other.forge(type, [{ chunks }])])).toEqual(['event-not-granted'])
  await expect(
    store.writer.append(1, [{ type: 'social.erased', parts: [{ chunks }] }], { did: other.did, key: other.key }),
  ).rejects.toMatchObject({ code: 'forbidden' })
  expect(
    await accept(store, [
      other.make('library.note-deleted', [{ note: store.random(16), chunks }]),
      other.make('poll.deleted', [{ chunks }]),
    ]),
  ).toEqual([])
  expect(await recordsOf(store).get(limits, 'k')).toEqual({ n: 1 })
})

it('erases the payload of an event of the unknown type “poll.created” when a “poll.deleted” event refers to that payload', async () => {
  await using store = await testStore()
  const other = await otherDevice(store, 1, ['read', 'write', 'teleport' as never])
  const [head, body] = snippetPart(store.random(16), 'a'.repeat(26), { text: 'hello' }, 1)
  const imported = other.make('library.conversations-imported', [[{ ...head, source: 'future-chat' }, body]])
  expect(await accept(store, [other.grant, imported, other.make('poll.created', [{ question: 'Tea?' }])])).toEqual([])
  const chunks = await storedDigests(store, 'poll.created')
  expect(chunks).toHaveLength(1)
  await accept(store, [other.make('poll.deleted', [{ chunks }])])
  expect(await storedDigests(store, 'poll.created')).toEqual([])
  expect(await store.reader.all('SELECT id FROM conversation')).toEqual([])
})

it('throws and stores nothing when a record update is started inside another record update', async () => {
  await using store = await testStore()
  const records = recordsOf(store)
  const nested = records.update(async (batch) => {
    batch.put(limits, 'outer', { n: 1 })
    await records.update((inner) => inner.put(limits, 'inner', { n: 2 }))
  })
  await expect(nested).rejects.toThrow('cannot start another')
  expect(await records.count(limits)).toBe(0)

  const outlived = Promise.withResolvers<void>()
  const [later] = await records.update(() => [
    outlived.promise.then(() => records.update((batch) => batch.put(limits, 'later', { n: 3 }))),
  ])
  outlived.resolve()
  await later
  expect(await records.get(limits, 'later')).toEqual({ n: 3 })
})
