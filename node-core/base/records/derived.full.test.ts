import * as fc from 'fast-check'
import { expect, it, vi } from 'vitest'
import { z } from 'zod'
import { contextOf } from '../../../tests/kit/store/context.ts'
import { testStore } from '../../../tests/kit/store/store.ts'
import { type Collection, type Entry, lastWriter, type Records } from './index.ts'

const numbers: Collection<number> = {
  name: 'test.number',
  source: 'none',
  subject: 'none',
  schema: z.int(),
  sort: (value) => value % 3,
  merge: lastWriter,
}
const ifOdd = ({ key, value }: Entry<number>) => (value % 2 ? `${key}=${value}` : null)
const odd = (records: Records, derive = ifOdd) => records.derived(numbers, 'odd', derive)
const fill = (records: Records) =>
  records.update((batch) => {
    for (let n = 0; n < 150; n++) batch.put(numbers, `${n}`, n)
  })

it('equals a fresh listing after any writes and deletions', async () => {
  await using store = await testStore()
  const { records } = contextOf(store)
  const change = fc.record({ key: fc.constantFrom('a', 'b', 'c', 'd', 'e'), value: fc.option(fc.nat(9)) })
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 4 }), fc.boolean(), async (changes, isUnknown) => {
      const writing = records.update((batch) => {
        for (const { key, value } of changes)
          if (value === null) batch.delete(numbers, key)
          else batch.put(numbers, key, value)
      })
      await Promise.all([writing, odd(records)])
      if (isUnknown) records.invalidate(undefined)
      expect(await odd(records)).toEqual((await records.all(numbers)).flatMap((entry) => ifOdd(entry) ?? []))
    }),
    { numRuns: 60 },
  )
})

it('reads one row after one record has changed', async () => {
  await using store = await testStore()
  const { records } = contextOf(store)
  await fill(records)
  await odd(records)
  await records.update((batch) => batch.put(numbers, '2', 7))
  using queries = vi.spyOn(store.reader, 'all')
  expect(await odd(records)).toContain('2=7')
  expect(queries.mock.settledResults.flatMap(({ value }) => value)).toHaveLength(1)
})

it('does not decrypt unchanged records again after a commit that names no keys', async () => {
  await using store = await testStore()
  const { records } = contextOf(store)
  await fill(records)
  await odd(records)
  records.invalidate(undefined)
  expect(await odd(records, () => expect.unreachable())).toHaveLength(75)
})

it('reads a change again after its read has failed', async () => {
  await using store = await testStore()
  const { records } = contextOf(store)
  await odd(records)
  await records.update((batch) => batch.put(numbers, 'a', 1))
  using _ = vi.spyOn(store.reader, 'all').mockRejectedValueOnce(new Error('busy'))
  await expect(odd(records)).rejects.toThrow('busy')
  expect(await odd(records)).toEqual(['a=1'])
})
