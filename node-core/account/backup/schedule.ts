/** Scheduled backups. */

import type { Scheduler } from '../../base/scheduler.ts'
import { HOUR, MINUTE } from '../../contract/durations.ts'
import { type ErrorCode, isVivimError, VivimError } from '../../contract/errors.ts'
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
/** What is stored. */
export interface BackupState extends Omit<BackupStatus, 'next'> {
  /** When the user last chose a folder, or declined backups. */
  chosen?: number | undefined
  /** When a backup was last made by hand, outside the folder. */
  manual?: number | undefined
}
export interface ScheduleDeps {
  clock: Clock
  workPolicy: Pick<WorkPolicy, 'allows'>
  stored: BackupState
  make(plan: BackupPlan & { folder: string }, signal: AbortSignal): Promise<BackupResult>
  /** Persists the schedule and the last result. */
  keep(state: BackupState): Promise<void>
  scheduler: Scheduler
  onError(error: unknown): void
}
export interface BackupSchedule {
  status(): BackupStatus
  state(): BackupState
  /** Makes the next backup now. Errors: `bad-request` without a folder, and those of `make`. */
  runNow(signal: AbortSignal): Promise<BackupResult>
  noteManual(): Promise<void>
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
  let state = parts.stored
  /** In monotonic time. */
  let notBefore = clock.monotonic() + STARTUP_DELAY_MS

  const due = (): number | null => {
    const { folder, every, last } = state
    if (folder === null) return null
    const now = clock.now()
    // A backup dated over an hour ahead has an unknown age, so a new one is due. Smaller clock corrections are ignored.
    const since = last === null || last.created > now + HOUR ? 0 : last.created + every * HOUR
    return Math.max(Math.ceil(now + notBefore - clock.monotonic()), since)
  }
  /** Power saving defers a backup by at most one interval. */
  const held = (at: number): boolean => !parts.workPolicy.allows('maintenance') && clock.now() < at + state.every * HOUR
  function arm(soonest = 0): void {
    tasks.cancel('backup')
    const at = due()
    if (at === null) return
    tasks.later('backup', Math.min(MAX_TIMER_MS, Math.max(soonest, at - clock.now())), async () => {
      const now = due() ?? Number.POSITIVE_INFINITY
      if (now <= clock.now()) {
        if (held(now)) return arm(DEFERRED_POLL_MS)
        await run(tasks.signal).catch((error: unknown) => tasks.signal.aborted || onError(error))
      }
      arm()
    })
  }
  async function record(change: Partial<BackupState>): Promise<void> {
    state = { ...state, ...change }
    await parts.keep(state).catch(onError)
  }
  async function run(signal: AbortSignal): Promise<BackupResult> {
    const { folder, every, keep } = state
    if (folder === null) throw new VivimError('bad-request', 'Automatic backups are off. Choose a folder first.')
    try {
      const made = await parts.make({ folder, every, keep }, signal)
      const { path, kind, bytes, created } = made
      notBefore = 0
      // The user may have chosen another folder meanwhile.
      if (folder === state.folder) await record({ last: { path, kind, bytes, created }, trouble: null })
      return made
    } catch (error) {
      if (signal.aborted || folder !== state.folder) throw error
      notBefore = clock.monotonic() + RETRY_MS
      await record({ trouble: { code: isVivimError(error) ? error.code : 'internal', at: clock.now() } })
      throw error
    }
  }
  arm()
  return {
    state: () => state,
    status() {
      const { chosen: _chosen, manual: _manual, ...status } = state
      return { ...status, next: due() }
    },
    runNow: (signal) => run(AbortSignal.any([signal, tasks.signal])),
    noteManual: () => record({ manual: clock.now() }),
    async change(plan) {
      // What happened in the old folder does not count for the new one.
      const next = { ...state, ...plan, chosen: clock.now(), ...(plan.folder !== state.folder && { last: null, trouble: null }) }
      await parts.keep(next)
      state = next
      notBefore = clock.monotonic() + STARTUP_DELAY_MS
      arm()
    },
    close: tasks.stop,
  }
}
