/** Request counters that all processes of a cluster share. Losing them only resets the current window. */

export interface RateCounters {
  /** Counts one request in a fixed window. Returns undefined while the counters cannot be reached. */
  hit(key: string, windowMs: number): Promise<{ count: number; remainingMs: number } | undefined>
}
