/** Scheduled backups. */

import { describe, expect, it } from 'vitest'
import { fakeClock } from '../../../tests/kit/clock.ts'
import { createScheduler } from '../../base/scheduler.ts'
import { VivimError } from '../../contract/errors.ts'
import { type BackupPlan, type BackupStatus, createBackupSchedule } from './schedule.ts'

const HOUR = 3_600_000
const daily: BackupPlan = { folder: '/to', every: 24, keep: 3 }

function setUp(plan: BackupPlan, last: BackupStatus['last'] = null) {
  const power = { saving: false }
  const clock = fakeClock()
  let timer: { at: number; run: () => void } | undefined
  const made: string[] = []
  const kept: unknown[] = []
  const state: { fails: unknown } = { fails: undefined }
  const scheduler = createScheduler({
    clock,
    after(milliseconds, run) {
      const own = { at: clock.monotonic() + milliseconds, run }
      timer = own
      return () => {
        if (timer === own) timer = undefined
      }
    },
    failed: () => (error) => expect(error).toBeUndefined(),
  })
  const schedule = createBackupSchedule({
    // Fractional milliseconds, like the real monotonic clock.
    clock: { now: clock.now, monotonic: () => clock.monotonic() + 0.25 },
    workPolicy: { allows: () => !power.saving },
    stored: { ...plan, last, trouble: null },
    scheduler,
    async make({ folder }) {
      if (state.fails) throw state.fails
      made.push(folder)
      return { path: `${folder}/a`, kind: 'whole', bytes: 1, created: clock.now(), seconds: 0 }
    },
    keep: async (currentState) => void kept.push(currentState),
    onError: () => {},
  })
  return {
    clock,
    schedule,
    made,
    kept,
    state,
    power,
    /** Lets so many hours pass, timer by timer. */
    async pass(hours: number) {
      const end = clock.monotonic() + hours * HOUR
      while (timer && timer.at <= end) {
        const { at, run } = timer
        timer = undefined
        clock.advance(at - clock.monotonic())
        run()
        await scheduler.idle()
      }
      clock.advance(end - clock.monotonic())
    },
  }
}

describe('scheduled backups', () => {
  it('are postponed while on battery, and run when mains power returns or they are one backup interval overdue', async () => {
    const at = setUp(daily)
    at.power.saving = true
    await at.pass(20)
    expect(at.made).toEqual([])
    at.power.saving = false
    await at.pass(1 / 4)
    expect(at.made).toHaveLength(1)
    at.power.saving = true
    await at.pass(47)
    expect(at.made).toHaveLength(1)
    await at.pass(2)
    expect(at.made).toHaveLength(2)
  })

  it('start as soon as a folder is set, then repeat at the configured interval', async () => {
    const at = setUp({ ...daily, folder: null })
    await at.pass(100)
    expect(at.made).toEqual([])
    expect(at.schedule.status()).toMatchObject({ next: null, last: null })
    await at.schedule.change(daily)
    await at.pass(1)
    expect(at.made).toEqual(['/to'])
    await at.pass(23)
    expect(at.made.length).toBe(1)
    await at.pass(1)
    expect(at.made.length).toBe(2)
    await at.pass(24 * 10)
    expect(at.made.length).toBe(12)
    expect(at.kept.at(-1)).toMatchObject({ ...daily, last: { path: '/to/a' } })
    await at.schedule.change({ ...daily, folder: null })
    await at.pass(100)
    expect(at.made.length).toBe(12)
  })

  it('run 24 hours after the previous daily backup, even when the app restarted in between', async () => {
    const { clock } = setUp(daily)
    const at = setUp(daily, { path: '/to/a', kind: 'whole', bytes: 1, created: clock.now() - 20 * HOUR })
    await at.pass(3)
    expect(at.made).toEqual([])
    await at.pass(2)
    expect(at.made).toEqual(['/to'])
    // An overdue backup runs soon after the start, but not immediately.
    const late = setUp(daily, { path: '/to/a', kind: 'whole', bytes: 1, created: 0 })
    expect(late.schedule.status().next).toBe(late.clock.now() + 60_000)
  })

  it('still run every 24 hours after the system clock is set back a year', async () => {
    const year = 365 * 24 * HOUR
    const started = setUp(daily)
    started.clock.advance(-year)
    await started.pass(1)
    expect(started.made.length).toBe(1)
    started.clock.advance(-year)
    await started.pass(24)
    expect(started.made.length).toBe(2)
    await started.pass(23)
    expect(started.made.length).toBe(2)
    await started.pass(1)
    expect(started.made.length).toBe(3)

    const ahead = started.clock.now() + 10 * year
    const again = setUp(daily, { path: '/to/a', kind: 'whole', bytes: 1, created: ahead })
    expect(again.schedule.status().next).toBe(again.clock.now() + 60_000)
    // A clock correction of one minute causes no extra backup.
    const little = setUp(daily, { path: '/to/a', kind: 'whole', bytes: 1, created: again.clock.now() + 60_000 })
    await little.pass(23)
    expect(little.made).toEqual([])
  })

  it('are retried within an hour of a failure, and show the error code in their status until a backup succeeds', async () => {
    const at = setUp(daily)
    at.state.fails = new VivimError('storage-full')
    await at.pass(5)
    expect(at.made).toEqual([])
    expect(at.schedule.status()).toMatchObject({ trouble: { code: 'storage-full' }, last: null })
    at.state.fails = undefined
    await at.pass(1)
    expect(at.made.length).toBe(1)
    expect(at.schedule.status()).toMatchObject({ trouble: null, last: { path: '/to/a' } })
    at.state.fails = new Error('unknown')
    await at.pass(24)
    expect(at.schedule.status().trouble?.code).toBe('internal')
    await at.schedule.close()
    at.state.fails = undefined
    await at.pass(100)
    expect(at.made.length).toBe(1)
  })
})
