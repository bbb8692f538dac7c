import { expect, it } from 'vitest'
import { approximateDuration } from './duration.ts'

it.each([
  [1, 'en', '1 minute'],
  [119, 'en', '119 minutes'],
  [120, 'en', '2 hours'],
  [-170, 'en', '3 hours'],
  [2880, 'en', '2 days'],
  [46_080, 'en', '32 days'],
  [46_080, 'de', '32 Tage'],
])('formats a difference of %i minutes in the language “%s” as “%s”', (minutes, locale, expected) => {
  expect(approximateDuration(minutes * 60_000, locale)).toBe(expected)
})
