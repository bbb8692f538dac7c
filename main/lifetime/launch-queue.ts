/** What starts of the app, the file manager, the dock and the browser hand over to the one app that runs. */

export interface LaunchRequest {
  /** Absolute paths. */
  readonly files: readonly string[]
  /** Addresses that begin with `vivim:`. */
  readonly links: readonly string[]
  /** The data directory that a start asks for, where it names one. */
  readonly data?: string
  /** What shall be seen: the windows of the library, the small one for quick capture, or nothing. */
  readonly show: 'library' | 'capture' | 'nothing'
}

export interface LaunchQueue {
  /** Hands something over; it waits where nobody takes yet. */
  give(handed: LaunchRequest): void
  /** Calls `taker` with what waits and with what comes; who took before gets nothing more. */
  take(taker: (handed: LaunchRequest) => void): void
}

/** So much waits at most before the app is ready. */
const maxQueued = 50

export function createLaunchQueue(): LaunchQueue {
  let waiting: LaunchRequest[] = []
  let taker: ((handed: LaunchRequest) => void) | undefined
  return {
    give(handed) {
      if (taker) taker(handed)
      else if (waiting.length < maxQueued) waiting.push(handed)
    },
    take(next) {
      taker = next
      const before = waiting
      waiting = []
      for (const handed of before) next(handed)
    },
  }
}
