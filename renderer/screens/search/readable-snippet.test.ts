import { expect, it } from 'vitest'
import { readableSnippet } from './readable-snippet.ts'

const readable = (text: string): string => readableSnippet({ text, marks: [] }, '[formula]').text

it.each([
  ['so\n\n$$\n\\frac{a}{b}\n$$\n\n**years**', 'so\n\n[formula]\n\nyears'],
  ['so $$ \\frac{a', 'so [formula]'],
  ['2}{\\ln r}\n$$\n\nAt $r \\approx 6$ it is', '[formula]\n\nAt [formula] it is'],
  ['after $n$ years, $(1 + r)^n$', 'after n years, (1 + r)^n'],
  ['\\approx 23.4$ years', '[formula] years'],
  ['from \\( r = 10\\% \\) to \\[ r = 12\\% \\]', 'from r = 10% to r = 12%'],
  ['both \\(\\pi\\) and \\[x^{2}\\]', 'both [formula] and [formula]'],
])('replaces LaTeX formulas in the search snippet %j with plain text or a placeholder, giving %j', (text, expected) =>
  expect(readable(text)).toBe(expected),
)

it.each([
  ['| Day | Adult One | Adu', 'Day · Adult One · Adu'],
  ['One | Adult Two |\n|---|---|\n', 'One · Adult Two ·\n'],
  ['Bring:\n\n- a tent\n- two cups\n\n1. **Pack**\n2. Leave', 'Bring: a tent · two cups · Pack · Leave'],
  ['* first', 'first'],
  ['one\n\n---\n\ntwo', 'one\n\n\n\ntwo'],
  ['see [the page](https://example.org/a?b', 'see the page'],
  ['page](https://example.org/a) says', 'page says'],
  [`[Fern](https://example.org/Fern_(plant)?${'a'.repeat(300)}) grows`, 'Fern grows'],
  ['at https://www.example.org/a/b?c=d, or not', 'at example.org, or not'],
])('shows the snippet %j without table borders, list marks or addresses', (text, expected) =>
  expect(readable(text)).toBe(expected),
)

it('keeps an address in which the search matched', () => {
  const snippet = { text: 'at https://example.org/quince', marks: [[23, 29]] } as const
  expect(readableSnippet(snippet, '')).toEqual(snippet)
})

it.each(['$5 or $6', 'echo "$first\\nand$second"', 'kill $$ now'])(
  'leaves the search snippet %j unchanged, since its dollar signs are not a formula',
  (text) => expect(readable(text)).toBe(text),
)

it('leaves a LaTeX formula in a snippet, correctly highlighted, when the search match is inside the formula', () => {
  expect(readableSnippet({ text: '$\\alpha$ $\\beta$', marks: [[11, 15]] }, '?')).toEqual({ text: '? $\\beta$', marks: [[4, 8]] })
})
