import { QueryClient, QueryObserver } from '@tanstack/react-query'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { everything, type Shows } from '../../node-core/contract/subjects.ts'
import { reloaderOf } from './changes.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** A query on screen whose result names the post `one`. */
async function shown(shows: Shows, takesMs = 0) {
  const queries = new QueryClient()
  const load = vi.fn(() => new Promise((resolve) => setTimeout(resolve, takesMs, { items: [{ id: 'one' }] })))
  new QueryObserver(queries, { queryKey: ['list'], queryFn: load, meta: { shows } }).subscribe(() => {})
  await vi.advanceTimersByTimeAsync(takesMs + 1)
  load.mockClear()
  return { load, ...reloaderOf(queries) }
}

it.each([
  [['named post'], [{ kind: 'post', id: 'one' }], 1],
  [['named post'], [{ kind: 'post', id: 'other' }], 0],
  [['named post'], [{ kind: 'post' }], 1],
  [['named post'], [{ kind: 'chat', id: 'one' }], 0],
  [['post'], [{ kind: 'post', id: 'other' }], 1],
  ['everything', [{ kind: 'seen' }], 1],
  ['everything', [], 0],
  [[], everything, 0],
] as const)('a query that shows %j, after a change of %j, is reloaded %i times', async (shows, subjects, times) => {
  const { load, changed } = await shown(shows)
  changed(subjects)
  await vi.advanceTimersByTimeAsync(2000)
  expect(load).toHaveBeenCalledTimes(times)
})

it('reloads the library once a second during an import', async () => {
  const { load, changed } = await shown(['library'])
  for (let elapsed = 0; elapsed < 3000; elapsed += 100) {
    changed([{ kind: 'library' }])
    await vi.advanceTimersByTimeAsync(100)
  }
  expect(load).toHaveBeenCalledTimes(3)
})

it.each([
  ['ends', 1000, 1000],
  ['has taken three seconds', 60_000, 3000],
])('delays a reload until the previous one %s', async (_, takesMs, nextAtMs) => {
  const { load, changed } = await shown(['post'], takesMs)
  for (let elapsed = 50; elapsed < nextAtMs; elapsed += 50) {
    changed([{ kind: 'post' }])
    await vi.advanceTimersByTimeAsync(50)
  }
  expect(load).toHaveBeenCalledTimes(1)
  await vi.advanceTimersByTimeAsync(100)
  expect(load).toHaveBeenCalledTimes(2)
})

it('reloads the library at once for a write, and resolves when the result is there', async () => {
  const { load, changed, reload } = await shown(['library'], 100)
  const done = vi.fn()
  changed([{ kind: 'library' }])
  void reload([]).then(done)
  await vi.advanceTimersByTimeAsync(50)
  expect([load.mock.calls.length, done.mock.calls.length]).toEqual([1, 0])
  await vi.advanceTimersByTimeAsync(100)
  expect(done).toHaveBeenCalled()
  await vi.advanceTimersByTimeAsync(2000)
  expect(load).toHaveBeenCalledTimes(1)
})
