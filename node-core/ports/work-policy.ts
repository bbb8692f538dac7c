/**
 * Limits background work on battery, on metered networks, before sleep or while paused. User requests are never delayed.
 * Implementation: `operations/admin/work-policy.ts`.
 */

/** `saving`: events sync, but file transfers and maintenance wait. `paused`: no work starts. */
export type WorkLevel = 'normal' | 'saving' | 'paused'
export interface WorkPolicyState {
  readonly level: WorkLevel
  /** False if the user paused sync. */
  readonly sync: boolean
}

/** `sync`: event exchange. `files`: file transfers. `maintenance`: compaction, backups and scans. */
export type BackgroundWorkKind = 'sync' | 'files' | 'maintenance'

export interface WorkPolicy {
  allows(work: BackgroundWorkKind): boolean
  /** Resolves as soon as the work is allowed or the signal aborts. */
  when(work: BackgroundWorkKind, signal: AbortSignal): Promise<void>
  /** Returns a signal that aborts as soon as the work is disallowed, possibly at once. */
  during(work: BackgroundWorkKind): AbortSignal
  /** Calls `listener` when peers should be polled immediately: after sleep or a network change. */
  onPollRequest(listener: () => void): void
}
