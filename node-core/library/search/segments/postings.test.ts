import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { collectPositions, positionSpan } from './postings.ts'

/** The places of a word that stands once in each of these documents, at the document's number modulo 100. */
function placesOf(documents: Uint32Array, wanted: Uint32Array): number[] {
  const keys: number[] = []
  const positions = Uint8Array.from(documents, (document) => document % 100)
  collectPositions({ documents, times: documents.map(() => 1) }, positions, wanted, 0, keys)
  return keys
}

it('returns a word’s positions only for documents that were requested and that contain the word', async () => {
  const some = fc.uniqueArray(fc.nat(400), { maxLength: 300, size: 'max' }).map((all) => Uint32Array.from(all).sort())
  await fc.assert(
    fc.property(some, some, (documents, wanted) => {
      const expected = [...wanted].flatMap((one, at) => (documents.includes(one) ? [at * positionSpan + (one % 100)] : []))
      expect(placesOf(documents, wanted)).toEqual(expected)
    }),
  )
})

it('reads fewer than 1,000 of 100,000 candidate document ids when the search word occurs in only one document', () => {
  let looks = 0
  const all = Uint32Array.from({ length: 100_000 }, (_, n) => n)
  const wanted = new Proxy(all, {
    get(_, key) {
      looks++
      return Reflect.get(all, key)
    },
  })
  expect(placesOf(Uint32Array.of(90_007), wanted)).toEqual([90_007 * positionSpan + 7])
  expect(looks).toBeLessThan(1000)
})
