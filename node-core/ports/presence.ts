/**
 * Expiring values that all processes of a node share: presence and the state of calls. Losing them is harmless.
 * Acceptance suite: `tests/acceptance/presence.ts`.
 */
import type { Json } from '../contract/content.ts'

export interface PresenceEntry {
  /** A Lamport counter: any non-negative safe integer. */
  readonly counter: number
  readonly value: Json
}

export interface PresenceStore {
  /**
   * Stores `entry` for `ttlMs`, unless an unexpired entry has the same or a higher counter. The comparison and the write are
   * atomic. Returns whether it was stored.
   */
  put(scope: string, key: string, entry: PresenceEntry, ttlMs: number): Promise<boolean>
  get(scope: string, key: string): Promise<PresenceEntry | undefined>
  /** The unexpired entries of a scope by key, in any order. Callers keep a scope to a few thousand entries. */
  list(scope: string): Promise<Map<string, PresenceEntry>>
}
