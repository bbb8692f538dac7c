import { expect, it } from 'vitest'
import { backoff } from './backoff.ts'

it('doubles the retry delay after each failure, from a minimum of 500 ms up to a maximum of 3,000 ms', () => {
  const waits = [0, 1, 2, 3, 4, 5000].map((failures) => backoff({ first: 500, most: 3000 }, failures))
  expect(waits).toEqual([500, 500, 1000, 2000, 3000, 3000])
})
