import { describe, expect, it } from 'vitest'
import { matchLanguage, regionalOf } from './languages.ts'

describe('the language of the page', () => {
  it('is the user’s first preferred language that has a translation', () => {
    expect(matchLanguage(['fr-CA', 'de-AT', 'en-US'])).toBe('de')
    expect(matchLanguage(['fr'])).toBe('en')
    expect(matchLanguage([])).toBe('en')
  })

  it('formats dates and numbers for the user’s region', () => {
    expect(regionalOf('en', ['de-DE', 'en-GB', 'en-US'])).toBe('en-GB')
    expect(regionalOf('de', ['DE-at'])).toBe('de-AT')
  })

  it('is also used for formatting when the browser’s region is missing or invalid', () => {
    expect(regionalOf('ja', ['en-GB'])).toBe('ja')
    expect(regionalOf('en', ['en_US.UTF-8'])).toBe('en')
    expect(regionalOf('en', ['en-US@posix'])).toBe('en')
  })
})
