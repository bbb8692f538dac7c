import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { TopHits } from './rank.ts'

describe('selecting the top search hits', () => {
  it('returns the same hits as sorting all of them by score, with ties ordered by document number', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.integer({ min: 0, max: 5 }), { maxLength: 60, size: 'max' }),
        fc.integer({ min: 1, max: 12 }),
        (scores, size) => {
          const best = new TopHits(size)
          for (const [document, score] of scores.entries()) best.offer(score, document)
          const all = scores
            .map((score, document) => ({ score, document }))
            .sort((a, b) => b.score - a.score || a.document - b.document)
          expect(best.sorted()).toEqual(all.slice(0, size))
        },
      ),
    )
  })
})
