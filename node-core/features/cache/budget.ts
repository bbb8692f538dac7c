import type { Clock } from '../../ports/clock.ts'

const HOUR_MS = 3_600_000
const MAX_KEYS = 10_000

/** Returns a function that answers true for each key `limit` times an hour. It limits the work that other people can cause. */
export function hourlyBudget(clock: Clock, limit: number): (key: string) => boolean {
  const spent = new Map<string, number>()
  let resets = 0
  return (key) => {
    if (clock.now() >= resets) {
      spent.clear()
      resets = clock.now() + HOUR_MS
    }
    const count = spent.get(key) ?? 0
    if (count >= limit || (count === 0 && spent.size >= MAX_KEYS)) return false
    spent.set(key, count + 1)
    return true
  }
}
