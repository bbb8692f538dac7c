import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { differences } from './diff.ts'

/** The text with its changes made, the last first. */
const changed = (text: string, edits: ReturnType<typeof differences>): string =>
  edits.reduceRight(
    (now, { from, to, at, insert }) => now.slice(0, from) + insert + now.slice(to) + (at >= from && at <= to ? '' : '!'),
    text,
  )

describe('the difference of two texts', () => {
  it('is a list of edits that turns the first text into the second without splitting a surrogate pair', async () => {
    const text = fc.string({ unit: fc.constantFrom('a', 'b', ' ', '.', '\n', '👩‍💻', '🔥', '🔦', '語', '木'), maxLength: 25 })
    await fc.assert(
      fc.property(text, text, (before, after) => {
        const edits = differences(before, after)
        expect(changed(before, edits)).toBe(after)
        for (const [index, { from, to, insert }] of edits.entries()) {
          expect(insert.isWellFormed() && before.slice(from, to).isWellFormed()).toBe(true)
          expect(from).toBeGreaterThanOrEqual(edits[index - 1]?.to ?? 0)
        }
      }),
    )
  })

  it('has one change per changed word, in both English and Japanese text', () => {
    const wordsOf = (before: string, after: string) =>
      differences(before, after).map(({ from, to, insert }) => [before.slice(from, to), insert])
    expect(wordsOf('rye needs more water, says Ann', 'oats needs more milk, says Ann')).toEqual([
      ['rye', 'oats'],
      ['water', 'milk'],
    ])
    expect(wordsOf('薔薇は赤い、木は高い', '桜は赤い、森は高い')).toEqual([
      ['薔薇', '桜'],
      ['木', '森'],
    ])
    expect(wordsOf('one two', 'one new two')).toEqual([['', 'new ']])
  })

  it('is a single edit when 30,000 consecutive words all differ', () => {
    const [before, after] = ['a', 'b'].map(
      (letter) => `same ${Array.from({ length: 30_000 }, (_, n) => letter + n).join(' ')} end`,
    )
    expect(differences(before ?? '', after ?? '')).toHaveLength(1)
  })
})
