import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { createForeground } from './foreground.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const clock = { monotonic: () => Date.now() }

async function waitOf(step: Promise<void>): Promise<number> {
  const started = Date.now()
  const ended = step.then(() => Date.now())
  await vi.advanceTimersByTimeAsync(500)
  return (await ended) - started
}

it('does not hold up a backlog while nobody makes a request, and notices its end', async () => {
  const { giveWay, hasBacklog } = createForeground()
  expect(await waitOf(giveWay(clock))).toBe(0)
  expect(hasBacklog()).toBe(true)
  await vi.advanceTimersByTimeAsync(1500)
  expect(hasBacklog()).toBe(false)
})

it('holds up a backlog until shortly after a request, even one that failed', async () => {
  const { giveWay, run } = createForeground()
  await expect(run(() => Promise.reject(new Error('refused')))).rejects.toThrow('refused')
  expect([await waitOf(giveWay(clock)), await waitOf(giveWay(clock))]).toEqual([200, 0])
})

it('lets a backlog advance during a request that never ends, and delays it by ten seconds at most', async () => {
  const { giveWay, run } = createForeground()
  void run(() => new Promise(() => {}))
  for (let step = 0; step < 27; step++) expect(await waitOf(giveWay(clock))).toBe(step < 25 ? 400 : 0)
})

it('stops holding up a backlog for a request that waits for it, and tells that request the delay so far', async () => {
  const { awaitBacklog, giveWay, run } = createForeground()
  void run(() => new Promise(() => {}))
  await waitOf(giveWay(clock))
  expect(await awaitBacklog(async (delayMs) => [delayMs, await waitOf(giveWay(clock))])).toEqual([400, 0])
  expect(await waitOf(giveWay(clock))).toBe(400)
})
