import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { stripMarkdown } from './strip-markdown.ts'

const plain = (text: string): string => stripMarkdown({ text, marks: [] }).text

describe('stripping Markdown from a search snippet', () => {
  it.each([
    ['## The plan\nFirst', 'The plan\nFirst'],
    ['> quoted\n> twice', 'quoted\ntwice'],
    ['```ts\nconst a = 1\n```', 'const a = 1\n'],
    ['an **important** word', 'an important word'],
    ['cut off **here', 'cut off here'],
    ['it ends** here', 'it ends here'],
    ['~~gone~~, *so* said', 'gone, so said'],
    ['use `npm test` now', 'use npm test now'],
    ['see [the page](https://example.org/a?b=c) there', 'see the page there'],
    ['- [x] done\n- [ ] open', '- done\n- open'],
    ['![a cat](cat.png)', 'a cat'],
    ['| a | b |\n|---|:-:|\n| 1 | 2 |', 'a · b ·\n1 · 2'],
    ['day | 4 km |\n| Sunday | 6', 'day · 4 km ·\nSunday · 6'],
    ['重要な**点**です', '重要な点です'],
  ])('converts the Markdown %j to the plain text %j', (text, expected) => {
    expect(plain(text)).toBe(expected)
  })

  it.each([
    '2**3 is 8',
    'a ** b',
    'src/**/*.ts',
    '**/*.ts',
    '__init__',
    '5 * 3 * 2',
    'a_b_c',
    '#tag',
    'x > y',
    'ls | grep a | wc',
    'a || b',
    'C#',
    '`',
    '**',
    '[a] (b)',
    'f(*args)',
  ])('leaves the text %j unchanged, since that text has no Markdown formatting', (text) => expect(plain(text)).toBe(text))

  it('keeps a link’s markup when the search match is inside its URL', () => {
    const text = 'see [the page](https://example.org/quince) **there**'
    const at = text.indexOf('quince')
    expect(stripMarkdown({ text, marks: [[at, at + 6]] })).toEqual({
      text: 'see [the page](https://example.org/quince) there',
      marks: [[at, at + 6]],
    })
  })

  it('never adds or reorders characters, and keeps the highlights on the same words', async () => {
    const piece = fc.constantFrom(
      '**',
      '*',
      '`',
      '```ts\n',
      '# ',
      '> ',
      '[',
      '](',
      ')',
      '~~',
      '|---|',
      '| ',
      '\n',
      ' ',
      'word',
      'é',
      '猫',
      '1',
      '!',
    )
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 60 }), fc.array(fc.nat(120), { maxLength: 6 }), (pieces, ends) => {
        const text = pieces.join('')
        const sorted = [...new Set(ends.map((end) => Math.min(end, text.length)))].sort((a, b) => a - b)
        const marks = sorted.flatMap((from, n) =>
          n % 2 === 0 && sorted[n + 1] !== undefined ? [[from, Number(sorted[n + 1])] as const] : [],
        )
        const found = stripMarkdown({ text, marks })
        // Every character of the result stands in the text, in the same order.
        let at = 0
        for (const one of found.text.replaceAll('·', '|')) {
          at = text.indexOf(one, at) + one.length
          expect(at).toBeGreaterThan(0)
        }
        expect(found.marks.map(([from, to]) => found.text.slice(from, to))).toEqual(
          marks.map(([from, to]) => text.slice(from, to)),
        )
      }),
      { numRuns: 1000 },
    )
  })
})
