import { expect, it } from 'vitest'
import { shownMarkedTitle, shownTitle } from './shown-title.ts'

it.each([
  ['Fix `a_b` in `*.ts`', 'Fix a_b in *.ts'],
  ['Run `npm run…', 'Run npm run…'],
  ['\ufffc A dictated note', 'A dictated note'],
  ['The ` key', 'The ` key'],
])('shows the title %s as %s', (title, shown) => {
  expect(shownTitle(title)).toBe(shown)
})

it('keeps a search’s marks on their words', () => {
  const { text, marks } = shownMarkedTitle({
    text: 'Fix `npm ci` today',
    marks: [
      [5, 8],
      [13, 18],
    ],
  })
  expect(marks.map((mark) => text.slice(...mark))).toEqual(['npm', 'today'])
})
