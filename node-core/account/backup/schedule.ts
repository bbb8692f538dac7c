/** Scheduled backups. */

import type { Scheduler } from '../../base/scheduler.ts'
import { HOUR, MINUTE } from '../../contract/durations.ts'
import { type ErrorCode, isVivimError } from '../../contract/errors.ts'
import type { Clock } from '../../ports/clock.ts'
import type { WorkPolicy } from '../../ports/work-policy.ts'
import type { BackupResult } from './create.ts'

export interface BackupPlan {
  /** An absolute path, or null to disable scheduled backups. */
  folder: string | null
  /** Interval in hours. */
  every: number
  /** Number of full backups to keep, each with its increments. */
  keep: number
}
/** The schedule and its current status. */
export interface BackupStatus extends BackupPlan {
  last: { path: string; kind: BackupResult['kind']; bytes: number; created: number } | null
  /** When the next is due, in milliseconds since 1970. */
  next: number | null
  /** The last attempt's error, if it failed. */
  trouble: { code: ErrorCode; at: number } | null
}
export interface ScheduleDeps {
  clock: Clock
  workPolicy: Pick<WorkPolicy, 'allows'>
  plan: BackupPlan
  /** The most recent backup before this start. */
  last: BackupStatus['last']
  make(plan: BackupPlan & { folder: string }, signal: AbortSignal): Promise<BackupResult>
  /** Persists the schedule and the last result. */
  keep(currentState: Pick<BackupStatus, 'folder' | 'every' | 'keep' | 'last'>): Promise<void>
  scheduler: Scheduler
  onError(error: unknown): void
}
export interface BackupSchedule {
  status(): BackupStatus
  /** Throws if the schedule cannot be saved. */
  change(plan: BackupPlan): Promise<void>
  close(): Promise<void>
}

/** Delay after startup, so interactive work goes first. */
const STARTUP_DELAY_MS = 60_000
const RETRY_MS = HOUR
/** Polling interval while saving power. */
const DEFERRED_POLL_MS = 10 * MINUTE
/** Longest single wait, to avoid timer overflow. */
const MAX_TIMER_MS = 24 * HOUR

export function createBackupSchedule(parts: ScheduleDeps): BackupSchedule {
  const { clock, onError } = parts
  const tasks = parts.scheduler.scope('backing up')
  let plan = parts.plan
  let last = parts.last
  let trouble: BackupStatus['trouble'] = null
  /** In monotonic time. */
  let notBefore = clock.monotonic() + STARTUP_DELAY_MS

  const due = (): number | null => {
    if (plan.folder === null) return null
    const now = clock.now()
    // A backup dated over an hour ahead has an unknown age, so a new one is due. Smaller clock corrections are ignored.
    const since = last === null || last.created > now + HOUR ? 0 : last.created + plan.every * HOUR
    return Math.max(Math.ceil(now + notBefore - clock.monotonic()), since)
  }
  /** Power saving defers a backup by at most one interval. */
  const held = (at: number): boolean => !parts.workPolicy.allows('maintenance') && clock.now() < at + plan.every * HOUR
  function arm(soonest = 0): void {
    tasks.cancel('backup')
    const at = due()
    if (at === null) return
    tasks.later('backup', Math.min(MAX_TIMER_MS, Math.max(soonest, at - clock.now())), async () => {
      const now = due() ?? Number.POSITIVE_INFINITY
      if (now <= clock.now()) {
        if (held(now)) return arm(DEFERRED_POLL_MS)
        await run()
      }
      arm()
    })
  }
  async function run(): Promise<void> {
    const { folder } = plan
    if (folder === null) return
    try {
      const { path, kind, bytes, created } = await parts.make({ ...plan, folder }, tasks.signal)
      last = { path, kind, bytes, created }
      trouble = null
      notBefore = 0
      await parts.keep({ ...plan, last })
    } catch (error) {
      if (tasks.signal.aborted) return
      trouble = { code: isVivimError(error) ? error.code : 'internal', at: clock.now() }
      notBefore = clock.monotonic() + RETRY_MS
      onError(error)
    }
  }
  arm()
  return {
    status: () => ({ ...plan, last, next: due(), trouble }),
    async change(next) {
      await parts.keep({ ...next, last })
      // A backup in the old folder does not count for the new one.
      if (next.folder !== plan.folder) last = null
      plan = next
      trouble = null
      notBefore = clock.monotonic() + STARTUP_DELAY_MS
      arm()
    },
    close: tasks.stop,
  }
}
