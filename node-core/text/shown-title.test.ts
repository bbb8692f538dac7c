import { expect, it } from 'vitest'
import { shownTitle } from './shown-title.ts'

it.each([
  ['Fix `a_b` in `*.ts`', 'Fix a_b in *.ts'],
  ['Run `npm run…', 'Run npm run…'],
  ['\ufffc A dictated note', 'A dictated note'],
  ['The ` key', 'The ` key'],
])('shows the title %s as %s', (title, shown) => {
  expect(shownTitle(title)).toBe(shown)
})
