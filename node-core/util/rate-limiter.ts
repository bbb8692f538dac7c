/** Limits how often something may happen, counted in fixed windows in this process. */
import { HOUR } from '../contract/durations.ts'
import type { Clock } from '../ports/clock.ts'

const MAX_OWNERS = 10_000
const MAX_KEYS_PER_OWNER = 10_000

export interface RateLimiter {
  /** Counts one use and returns whether it is allowed. The owner is usually an account, and the key a sender or resource. */
  (owner: string, key?: string): boolean
  /** Milliseconds until the owner's window ends. */
  remainingMs(owner: string): number
}

/**
 * Allows `limit` uses per owner and key in each window, which starts at the owner's first use. An owner with too many keys is
 * refused new ones, and other owners are not affected. With too many owners, the oldest window is forgotten.
 */
export function createRateLimiter(clock: Pick<Clock, 'now'>, limit: number, windowMs = HOUR): RateLimiter {
  /** The oldest first. */
  const windows = new Map<string, { start: number; counts: Map<string, number> }>()
  function allow(owner: string, key = ''): boolean {
    const now = clock.now()
    for (const [name, { start }] of windows) {
      // Setting the clock back must not lengthen a window.
      const isOpen = Math.abs(now - start) < windowMs
      if (isOpen && (windows.size < MAX_OWNERS || windows.has(owner))) break
      windows.delete(name)
    }
    const window = windows.getOrInsertComputed(owner, () => ({ start: now, counts: new Map<string, number>() }))
    const count = window.counts.get(key) ?? 0
    if (count >= limit || (count === 0 && window.counts.size >= MAX_KEYS_PER_OWNER)) return false
    window.counts.set(key, count + 1)
    return true
  }
  const remainingMs = (owner: string): number => Math.max(0, (windows.get(owner)?.start ?? -Infinity) + windowMs - clock.now())
  return Object.assign(allow, { remainingMs })
}
