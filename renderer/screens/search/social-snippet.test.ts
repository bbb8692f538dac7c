import { expect, it } from 'vitest'
import { socialSnippet } from './social-snippet.ts'

const text = 'Lisbon\n\nTake the ferry'

it('removes a post’s title from the start of its search snippet, and keeps the same words highlighted', () => {
  expect(socialSnippet({ text, marks: [[8, 12]] }, 'Lisbon', '')).toEqual({ text: 'Take the ferry', marks: [[0, 4]] })
})

it('keeps a post’s title in its search snippet, followed by “ · ”, when the search matched the title', () => {
  expect(socialSnippet({ text, marks: [[0, 6]] }, 'Lisbon', '')).toEqual({ text: 'Lisbon · Take the ferry', marks: [[0, 6]] })
})

it('replaces the blank line after a snippet’s first line with “ · ” when that line is not the search result’s title', () => {
  expect(socialSnippet({ text, marks: [[17, 22]] }, 'Bo', '')).toEqual({ text: 'Lisbon · Take the ferry', marks: [[18, 23]] })
})
