import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { includes, lacking, MAX_RANGES, type Numbers, numbers, union } from './numbers.ts'

const SERIES = 'aaaaaaaaaa'
const stored = (some: readonly number[]): Numbers => some.reduce<Numbers>((all, n) => union(all, [[SERIES, [[n, n]]]]), [])

it('lacks exactly the numbers that were not stored, in whatever order and however often the others arrived', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 1, max: 60 }), { maxLength: 80 }), fc.nat(70), (arrived, last) => {
      const all = numbers.parse(stored(arrived))
      const descending = Array.from({ length: last }, (_, n) => last - n)
      expect([...lacking(all, SERIES, last)]).toEqual(descending.filter((n) => !arrived.includes(n)))
      expect(descending.filter((n) => includes(all, SERIES, n))).toEqual(descending.filter((n) => arrived.includes(n)))
    }),
  )
})

it('forgets the oldest gaps when there are too many, and then neither claims nor asks for those numbers', () => {
  const all = stored(Array.from({ length: MAX_RANGES + 50 }, (_, n) => 2 * n + 1))
  expect(includes(all, SERIES, 1)).toBe(false)
  expect(Math.min(...lacking(all, SERIES, 299))).toBe(102)
})

it('refuses ranges that are reversed, overlapping or out of order', () => {
  for (const ranges of ['[[2,1]]', '[[1,5],[4,9]]', '[[7,9],[1,2]]', '[[0,3]]'])
    expect(numbers.safeParse([[SERIES, JSON.parse(ranges)]]).success).toBe(false)
})
