import { setImmediate } from 'node:timers/promises'
import { expect, it, vi } from 'vitest'
import { fakeClock, timers } from '../../tests/kit/clock.ts'
import { createScheduler } from './scheduler.ts'

function setup() {
  const clock = fakeClock()
  const { after, advance } = timers()
  const logged: string[] = []
  const scheduler = createScheduler({ clock, after, failed: (name) => () => void logged.push(name) })
  /** Moves time on in steps of 100 ms. */
  async function pass(milliseconds: number) {
    await setImmediate()
    for (let passed = 0; passed < milliseconds; passed += 100) {
      clock.advance(100)
      advance(100)
      await setImmediate()
    }
  }
  const times: number[] = []
  const record = async () => void times.push(clock.monotonic())
  return { scheduler, logged, pass, times, record }
}

it('runs a task once more after its current run ends when the task is requested twice during that run', async () => {
  const { scheduler, pass } = setup()
  const gate = Promise.withResolvers<void>()
  const work = vi.fn(() => gate.promise)
  for (let n = 0; n < 3; n++) {
    scheduler.run('a', work)
    await pass(0)
  }
  expect(work).toHaveBeenCalledTimes(1)
  gate.resolve()
  await scheduler.idle()
  expect(work).toHaveBeenCalledTimes(2)
})

it('runs a task only once, at the earliest time, when the task is scheduled for three different times', async () => {
  const { scheduler, pass, times, record } = setup()
  for (const delay of [500, 200, 800]) scheduler.later('a', delay, record)
  await pass(1000)
  expect(times).toEqual([200])
})

it('retries a failing task after 1, 2 and 4 seconds, logging each failure, until the task succeeds', async () => {
  const { scheduler, logged, pass, times, record } = setup()
  scheduler.scope('sending').run('a', async () => {
    await record()
    if (times.length < 4) throw new Error('offline')
  })
  await pass(20_000)
  expect(times).toEqual([0, 1000, 3000, 7000])
  expect(logged).toEqual(['sending', 'sending', 'sending'])
})

it('delays a requested extra run of a repeating task until 300 ms after its previous run when gapMs is 300', async () => {
  const { scheduler, pass, times, record } = setup()
  const request = scheduler.repeat('a', { everyMs: 1000, firstMs: 500, gapMs: 300 }, record)
  await pass(600)
  request()
  request()
  await pass(2000)
  expect(times).toEqual([500, 800, 1500, 2500])
})

it('resolves idle() after queued tasks and their follow-up tasks have run, without waiting for delayed tasks', async () => {
  const { scheduler, times, record } = setup()
  const [first, second] = [scheduler.scope('first'), scheduler.scope('second')]
  first.later('timer', 100, record)
  first.soon('a', 250, async () => second.soon('a', 250, () => setImmediate().then(record)))
  await scheduler.idle()
  expect(times).toEqual([0])
})

it('does not run or retry a cancelled task', async () => {
  const { scheduler, pass, times, record } = setup()
  scheduler.later('a', 100, record)
  scheduler.cancel('a')
  scheduler.run('b', async () => {
    await record()
    scheduler.cancel('b')
    throw new Error('closed')
  })
  await pass(2000)
  expect(times).toEqual([0])
})

it('cancels a child scheduler’s tasks, but not the parent’s, when the child’s abort signal fires', async () => {
  const { scheduler, pass, times, record } = setup()
  const ending = new AbortController()
  scheduler.scope('ending', ending.signal).later('a', 100, record)
  scheduler.later('a', 200, record)
  ending.abort()
  await pass(300)
  expect(times).toEqual([200])
})

it('resolves stop() only after a running task has ended, and starts no other task meanwhile', async () => {
  const { scheduler, logged, pass, times, record } = setup()
  const scope = scheduler.scope('closing')
  const gate = Promise.withResolvers<void>()
  scope.run('a', () => gate.promise)
  scope.soon('b', 100, record)
  await pass(0)
  const stopped = vi.fn()
  void scheduler.stop().then(stopped)
  scope.run('c', record)
  await pass(200)
  expect(stopped).not.toHaveBeenCalled()
  gate.reject(new Error('aborted'))
  await pass(2000)
  expect(stopped).toHaveBeenCalled()
  expect([times, logged]).toEqual([[], []])
})
