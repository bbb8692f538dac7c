import { expect, it } from 'vitest'
import { raritiesIn } from './reads.ts'

/** In each segment of 4,000 documents, 400 have “bread” and 4 have “spelt”. */
async function measure(segments: number) {
  let lookups = 0
  const segment = {
    header: { documents: 4000 },
    find(term: Uint8Array) {
      lookups++
      return { documents: Buffer.from(term).toString() === 'bread' ? 400 : 4 }
    },
  }
  const rarities = await raritiesIn({ current: async () => Array(segments).fill(segment) }, ['bread', 'spelt'])
  return { rarities, lookups }
}

it('looks up as few words in a large library as in a small one, for the same rarities', async () => {
  const [small, large] = [await measure(4), await measure(120)]
  expect(small.rarities[0]).toBeCloseTo(Math.log(10), 1)
  expect(large).toEqual(small)
})
