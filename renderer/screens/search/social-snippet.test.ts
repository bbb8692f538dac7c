import { expect, it } from 'vitest'
import { socialSnippet } from './social-snippet.ts'

const text = 'Lisbon\n\nTake the ferry'

it('drops a leading title and keeps the marks on their words', () => {
  expect(socialSnippet({ text, marks: [[8, 12]] }, 'Lisbon')).toEqual({ text: 'Take the ferry', marks: [[0, 4]] })
})

it('sets off a title that matched', () => {
  expect(socialSnippet({ text, marks: [[0, 6]] }, 'Lisbon')).toEqual({ text: 'Lisbon · Take the ferry', marks: [[0, 6]] })
})

it('sets off the title of a conversation that was sent in a chat', () => {
  expect(socialSnippet({ text, marks: [[17, 22]] }, 'Bo')).toEqual({ text: 'Lisbon · Take the ferry', marks: [[18, 23]] })
})
