import { expect, it } from 'vitest'
import { withoutTitle } from './without-title.ts'

const text = 'Lisbon\n\nTake the ferry'

it('drops a leading title and keeps the marks on their words', () => {
  expect(withoutTitle({ text, marks: [[17, 22]] }, 'Lisbon')).toEqual({ text: 'Take the ferry', marks: [[9, 14]] })
})

it('sets off a title that matched', () => {
  expect(withoutTitle({ text, marks: [[0, 6]] }, 'Lisbon')).toEqual({ text: 'Lisbon · Take the ferry', marks: [[0, 6]] })
})

it('keeps a snippet that does not start with the whole title', () => {
  for (const title of ['Lis', 'Porto', null]) expect(withoutTitle({ text, marks: [] }, title).text).toBe(text)
})
