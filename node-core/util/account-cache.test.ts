import { expect, it, vi } from 'vitest'
import { createAccountCache } from './account-cache.ts'

function cacheOf(bytes = 100_000) {
  const time = { now: 0 }
  return { time, cache: createAccountCache<string>({ clock: { now: () => time.now }, bytes, sizeOf: ({ length }) => length }) }
}

it('loads only uncached keys, and loads each key once when concurrent readers request it', async () => {
  const { cache } = cacheOf()
  const load = vi.fn(async (keys: string[]) => keys.map((key) => key.toUpperCase()))
  const found = await Promise.all([cache.getMany(1, ['a', 'b', 'a'], load), cache.getMany(1, ['b', 'c'], load)])
  expect(found.flat()).toEqual(['A', 'B', 'A', 'B', 'C'])
  expect(load.mock.calls).toEqual([[['a', 'b']], [['c']]])
})

it.each(['delete', 'clear'] as const)(
  'does not cache a value that was still loading when the cache’s %s() method was called',
  async (outdate) => {
    const { cache } = cacheOf()
    const slow = Promise.withResolvers<string>()
    const early = cache.get(1, 'a', () => slow.promise)
    cache[outdate](1, 'a')
    const late = cache.get(1, 'a', async () => 'new')
    slow.resolve('old')
    expect([await early, await late, await cache.get(1, 'a', async () => 'again')]).toEqual(['old', 'new', 'new'])
  },
)

it('keeps other accounts’ cached values when the cache is cleared for one account', async () => {
  const { cache } = cacheOf()
  const read = (value: string) => Promise.all([1, 2].map((account) => cache.get(account, 'a', async () => value + account)))
  await read('old')
  cache.clear(1)
  expect(await read('new')).toEqual(['new1', 'old2'])
})

it('does not cache a failed load', async () => {
  const { cache } = cacheOf()
  await expect(cache.getMany(1, ['a', 'b'], () => Promise.reject(new Error('busy')))).rejects.toThrow('busy')
  expect(await cache.get(1, 'b', async () => 'B')).toBe('B')
})

it('evicts the oldest values when the cache is full, and caches no value that is too large', async () => {
  const { cache } = cacheOf(10_000)
  for (let n = 0; n < 10; n++) await cache.get(1, `${n}`, async () => 'x'.repeat(2000))
  await cache.get(1, 'large', async () => 'x'.repeat(3000))
  const lengths = await cache.getMany(1, ['0', '9', 'large'], async (keys) => keys.map(() => ''))
  expect(lengths.map(({ length }) => length)).toEqual([0, 2000, 0])
})

it('reloads a cached value after a minute, or when the clock is set back', async () => {
  const { cache, time } = cacheOf()
  const seen: string[] = []
  for (time.now of [1000, 60_999, 61_000, 60_000]) seen.push(await cache.get(1, 'a', async () => `${time.now}`))
  expect(seen).toEqual(['1000', '1000', '61000', '60000'])
})
