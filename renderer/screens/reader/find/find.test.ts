import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { MessageId, UnitId } from '../../../../node-core/contract/ids.ts'
import type { Unit } from '../../../queries/library/units.ts'
import { folded, matchesIn, matchRanges, searchedPattern } from './find.ts'

const unit = (text: string, more: Partial<Unit> = {}): Unit => ({
  id: 'm-0' as UnitId,
  message: 'm' as MessageId,
  role: 'assistant',
  kind: 'prose',
  text,
  part: 0,
  first: true,
  ...more,
})

describe('find in conversation', () => {
  it('ignores case, accents and differences in whitespace', () => {
    expect(matchesIn([unit('Naïve CAFÉ, naive\n cafe')], 'naive  café', false)).toHaveLength(2)
    expect(matchesIn([unit('Café cafe'), unit('café')], 'CAFE', false)).toEqual([
      { index: 0, nth: 0 },
      { index: 0, nth: 1 },
      { index: 1, nth: 0 },
    ])
  })
  it('searches the visible text, not markup or URLs', () => {
    const seen = unit('A **bold** [link](https://example.org/hidden) and `code`')
    expect(matchesIn([seen], 'bold link and code', false)).toHaveLength(1)
    expect(matchesIn([seen], 'hidden', false)).toHaveLength(0)
    expect(matchesIn([unit('```js\nlet x\n```', { kind: 'code', code: 'let x' })], 'js', false)).toHaveLength(0)
  })
  it('finds matches in hidden messages only when hidden messages are shown', () => {
    const units = [unit('word', { hidden: true }), unit('word', { first: false }), unit('word')]
    expect(matchesIn(units, 'word', false)).toEqual([{ index: 2, nth: 0 }])
    expect(matchesIn(units, 'word', true)).toHaveLength(3)
  })
  it('returns a match’s range in the original text, even when case and whitespace differ from the query', () => {
    const text = 'İstanbul: the CAFÉ\n\t  noir'
    expect(matchRanges(text, 'café noir').map(([from, to]) => text.slice(from, to))).toEqual(['CAFÉ\n\t  noir'])
  })
  it('finds any query inserted into random text, and each match contains the query, ignoring case and accents', async () => {
    const word = fc.string({ unit: 'grapheme', minLength: 1, maxLength: 6 }).filter((text) => folded(text).trim() !== '')
    await fc.assert(
      fc.property(word, fc.string({ unit: 'grapheme' }), fc.string({ unit: 'grapheme' }), (sought, before, after) => {
        const text = `${before} ${sought} ${after}`
        const found = matchRanges(text, sought.trim())
        expect(found.length).toBeGreaterThan(0)
        for (const [from, to] of found) expect(folded(text.slice(from, to)).trim()).toContain(folded(sought.trim()).trim())
      }),
    )
  })
})

it.each([
  ['bread to', [], 'To toast breads, go to Tom', ['To', 'breads', 'to']],
  ['"rye flour" OR spelt -wheat tag:food', [], 'rye, wheat, rye  flour or spelt food', ['rye  flour', 'spelt']],
  ['sourdogh', ['Sourdough'], 'A sourdough', ['sourdough']],
  ['c++ (a|b', [], 'In C++, a or a|b', ['C', 'a|b']],
  ['京都', [], '明日は京都へ', ['京都']],
])('highlights what the search “%s” asked for', (query, matched, text, words) => {
  expect(text.match(new RegExp(searchedPattern(query, matched) ?? '', 'giu'))).toEqual(words)
})
