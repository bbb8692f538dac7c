/** When a node that ended unasked is started again: ever later, and not for ever. */

/** Milliseconds before the first new start, doubled each time up to the longest. */
const pauses = { first: 500, longest: 30_000 } as const
/** So many ends within so many milliseconds are too many. */
export const crashLimit = { ends: 5, within: 3 * 60_000 } as const

export interface RestartPolicy {
  /** Notes an end; answers the pause before the next start, in milliseconds, or undefined where it is given up. */
  ended(now: number): number | undefined
  /** The pause before it is tried again what did not work, and which nobody broke. */
  failed(): number
  /** It runs. Its ends count on until they are old: it may end again at once. */
  ready(): void
  /** A person has it tried again: what was is forgotten. */
  forget(): void
  /** Ends that count at present. */
  readonly ends: number
}

const pauseAfter = (times: number): number => Math.min(pauses.first * 2 ** (times - 1), pauses.longest)

export function createRestartPolicy(): RestartPolicy {
  let failures = 0
  let ends: number[] = []
  return {
    ended(now) {
      ends = [...ends.filter((at) => now - at < crashLimit.within), now]
      return ends.length >= crashLimit.ends ? undefined : pauseAfter(ends.length)
    },
    failed: () => pauseAfter(++failures),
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
