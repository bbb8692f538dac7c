import { expect, it } from 'vitest'
import { createRateLimiter } from './rate-limiter.ts'

const stopped = { now: () => 0 }

it.each([1000, -1000])(
  'allows requests again after a per-second rate limit was exceeded, once the clock has moved by %i ms',
  (moved) => {
    let now = 0
    const allow = createRateLimiter({ now: () => now }, 2, 1000)
    expect([allow('a', 'x'), allow('a', 'x'), allow('a', 'x'), allow('a', 'y')]).toEqual([true, true, false, true])
    now = 999
    expect(allow('a', 'x')).toBe(false)
    now = moved
    expect(allow('a', 'x')).toBe(true)
  },
)

it('refuses a request with a new rate-limit key only for an account that already has 10,000 keys', () => {
  const allow = createRateLimiter(stopped, 5)
  for (let image = 0; image < 10_000; image++) allow('busy', `image ${image}`)
  expect(allow('busy', 'new image')).toBe(false)
  expect(allow('busy', 'image 0')).toBe(true)
  expect(allow('quiet', 'new image')).toBe(true)
})

it('resets the oldest account’s request count to admit a new account when 10,000 accounts are already tracked', () => {
  const allow = createRateLimiter(stopped, 1)
  for (let owner = 0; owner < 10_000; owner++) allow(`${owner}`)
  expect([allow('0'), allow('new'), allow('1'), allow('0')]).toEqual([false, true, false, true])
})
