/** Decides whether to reload a crashed renderer or show an error. */

/** Stop reloading after `most` crashes within `span` milliseconds. */
const most = 3
const span = 5 * 60_000

export interface Crashes {
  /** Records a crash and returns the action to take. */
  next(): 'reload' | 'explain'
  /** Clears the history for a manual retry. */
  forget(): void
}

/** @param now milliseconds since 1970 */
export function createCrashes(now: () => number): Crashes {
  let ends: number[] = []
  return {
    next() {
      ends = [...ends.filter((at) => now() - at < span), now()]
      return ends.length < most ? 'reload' : 'explain'
    },
    forget() {
      ends = []
    },
  }
}
