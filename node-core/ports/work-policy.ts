/**
 * Limits background work on battery, on metered networks, before sleep or while paused. User requests are never delayed.
 * Implementation: `features/admin/work-policy.ts`.
 */

/** `saving`: events sync, but file transfers and maintenance wait. `paused`: no work starts. */
export type PaceLevel = 'normal' | 'saving' | 'paused'
export interface PaceSet {
  readonly level: PaceLevel
  /** False if the user paused sync. */
  readonly sync: boolean
}

/** `sync`: event exchange. `files`: file transfers. `upkeep`: maintenance. */
export type PacedWork = 'sync' | 'files' | 'upkeep'

export interface Pace {
  allows(work: PacedWork): boolean
  /** Resolves as soon as the work is allowed or the signal aborts. */
  when(work: PacedWork, signal: AbortSignal): Promise<void>
  /** Returns a signal that aborts as soon as the work is disallowed, possibly at once. */
  during(work: PacedWork): AbortSignal
  /** Calls `listener` when peers should be polled immediately: after sleep or a network change. */
  onLook(listener: () => void): void
}
