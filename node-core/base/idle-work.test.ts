import { expect, it, vi } from 'vitest'
import { foreground } from '../util/foreground.ts'
import { createIdleWork } from './idle-work.ts'
import { createScheduler } from './scheduler.ts'

/** Work of three steps. The node becomes busy after the first. */
async function pausedWork() {
  const timers = new Set<() => void>()
  function after(_: number, run: () => void): () => void {
    timers.add(run)
    return () => void timers.delete(run)
  }
  const scheduler = createScheduler({ after, clock: { monotonic: () => 0 }, failed: () => () => {} })
  const state = { done: [] as number[], staysBusy: true }
  const mayRun = (): boolean => state.done.length === 0 || !state.staysBusy
  const work = createIdleWork({ scheduler, accounts: () => [{ id: 1 } as never] }, 'test', mayRun, async function* () {
    for (const step of [1, 2, 3]) yield state.done.push(step)
  })
  async function wait(): Promise<void> {
    await vi.waitUntil(() => !foreground.isBusy())
    for (let round = 0; round < 3; round++) {
      for (const run of [...timers]) run()
      await scheduler.idle()
    }
  }
  work.wake(1)
  await wait()
  return { state, work, wait, timers }
}

it('resumes where it paused once the node is idle again', async () => {
  const { state, wait, timers } = await pausedWork()
  expect(state.done).toEqual([1])
  state.staysBusy = false
  await wait()
  expect([state.done, timers.size]).toEqual([[1, 2, 3], 0])
})

it('runs once more after a change during its steps', async () => {
  const { state, work, wait } = await pausedWork()
  work.wake(1)
  state.staysBusy = false
  await wait()
  expect(state.done).toEqual([1, 2, 3, 1, 2, 3])
})
