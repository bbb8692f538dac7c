/** Restart policy for the node: exponential backoff with a crash limit. */
import { backoff } from '../../node-core/contract/backoff.ts'

/** Initial and maximum restart delay in milliseconds. The delay doubles each time. */
const pauses = { first: 500, most: 30_000 } as const
/** Give up after `ends` crashes in `within` milliseconds. */
export const crashLimit = { ends: 5, within: 3 * 60_000 } as const

export interface RestartPolicy {
  /** Records a crash. Returns the restart delay in milliseconds, or undefined to give up. */
  ended(now: number): number | undefined
  /** Records a retryable startup failure and returns the retry delay. */
  failed(): number
  /** Resets the startup backoff. Recent crashes still count, since the node may crash again immediately. */
  ready(): void
  /** Clears the history for a manual retry. */
  forget(): void
  /** Number of recent crashes. */
  readonly ends: number
}

export function createRestartPolicy(): RestartPolicy {
  let failures = 0
  let ends: number[] = []
  return {
    ended(now) {
      ends = [...ends.filter((at) => now - at < crashLimit.within), now]
      return ends.length >= crashLimit.ends ? undefined : backoff(pauses, ends.length)
    },
    failed: () => backoff(pauses, ++failures),
    ready() {
      failures = 0
    },
    forget() {
      failures = 0
      ends = []
    },
    get ends() {
      return ends.length
    },
  }
}
