import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { createSyncScheduler, type SyncScheduler } from './sync-scheduler.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** Attempts that end when the test says so, or fail at once; and the seconds at which they began. */
function tried(fail = false) {
  const started = Date.now()
  const inProgress: number[] = []
  const asked: AbortSignal[] = []
  let end = (_: boolean) => {}
  const attempts: SyncScheduler = createSyncScheduler((signal) => {
    inProgress.push((Date.now() - started) / 1000)
    asked.push(signal)
    return new Promise((resolve) => {
      end = resolve
      if (fail) end(false)
    })
  })
  const pass = async (seconds: number) => void (await vi.advanceTimersByTimeAsync(seconds * 1000))
  const ends = async (done: boolean) => {
    end(done)
    await pass(0)
  }
  return { attempts, inProgress, asked, pass, ends }
}

it('doubles the retry delay after each failed sync, up to 30 seconds, and resets the delay on a “sync now” request', async () => {
  const { attempts, inProgress, pass } = tried(true)
  attempts.soon()
  await pass(100)
  expect(inProgress).toEqual([2, 4, 8, 16, 32, 62, 92])
  attempts.now()
  await pass(5)
  expect(inProgress.slice(7)).toEqual([100, 102])
  attempts.close()
})

it('starts a scheduled sync on time, even when further sync requests keep arriving', async () => {
  const { attempts, inProgress, pass, ends } = tried()
  attempts.now()
  await pass(0)
  await ends(true)
  await pass(1)
  attempts.soon()
  // Writes keep arriving.
  for (let n = 0; n < 20; n++) {
    attempts.whenQuiet()
    attempts.soon()
    await pass(0.1)
  }
  expect(inProgress).toEqual([0, 3])
})

it('aborts a running sync on a “sync now” request, and starts exactly one new sync after the aborted sync ends', async () => {
  for (const done of [true, false]) {
    const { attempts, inProgress, asked, pass, ends } = tried()
    attempts.now()
    await pass(1)
    expect(asked[0]?.aborted).toBe(false)
    attempts.now()
    await pass(1)
    expect(asked[0]?.aborted).toBe(true)
    expect(inProgress).toEqual([0])
    await ends(done)
    expect(inProgress).toEqual([0, 2])
    await ends(true)
    await pass(100)
    expect(inProgress).toHaveLength(2)
  }
})

it('delays a sync until local writes pause for a second, and does not abort a running sync for a new write', async () => {
  const { attempts, inProgress, asked, pass, ends } = tried()
  for (let n = 0; n < 5; n++) {
    attempts.whenQuiet()
    await pass(0.5)
  }
  expect(inProgress).toEqual([])
  await pass(0.5)
  expect(inProgress).toEqual([3])
  attempts.whenQuiet()
  await pass(5)
  expect(asked[0]?.aborted).toBe(false)
  await ends(true)
  await pass(1)
  expect(inProgress).toEqual([3, 9])
})

it('starts no sync after the scheduler is closed', async () => {
  const { attempts, inProgress, pass, ends } = tried()
  attempts.now()
  await pass(0)
  attempts.whenQuiet()
  attempts.close()
  for (const ask of [attempts.now, attempts.soon, attempts.whenQuiet]) ask()
  await ends(false)
  await pass(100)
  expect(inProgress).toEqual([0])
})
