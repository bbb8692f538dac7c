import { expect, it } from 'vitest'
import { backoff } from './backoff.ts'

it('doubles the wait with each failure, and stays between the first and the longest wait', () => {
  const waits = [0, 1, 2, 3, 4, 5000].map((failures) => backoff({ first: 500, most: 3000 }, failures))
  expect(waits).toEqual([500, 500, 1000, 2000, 3000, 3000])
})
