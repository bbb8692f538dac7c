import { describe, expect, it } from 'vitest'
import { matchLanguage, regionalOf } from './languages.ts'

describe('the language of the page', () => {
  it('is the user’s first preferred language that has a translation', () => {
    expect(matchLanguage(['fr-CA', 'de-AT', 'en-US'])).toBe('de')
    expect(matchLanguage(['fr'])).toBe('en')
    expect(matchLanguage([])).toBe('en')
  })

  it('gets its region from the browser’s first matching locale, such as en-GB for English', () => {
    expect(regionalOf('en', ['de-DE', 'en-GB', 'en-US'])).toBe('en-GB')
    expect(regionalOf('de', ['DE-at'])).toBe('de-AT')
  })

  it('gets no region when the browser’s locale is invalid or belongs to another language', () => {
    expect(regionalOf('ja', ['en-GB'])).toBe('ja')
    expect(regionalOf('en', ['en_US.UTF-8'])).toBe('en')
    expect(regionalOf('en', ['en-US@posix'])).toBe('en')
  })
})
