/** Launch requests: files and links sent to the running app by another launch, the file manager, the Dock or a browser. */

export interface LaunchRequest {
  /** Absolute paths. */
  readonly files: readonly string[]
  /** `vivim:` URLs. */
  readonly links: readonly string[]
  /** The requested data directory, if any. */
  readonly data?: string
  /** The folder in which `npm start` waits for a `StartReport`. */
  readonly reportTo?: string
  /** Which window to show. */
  readonly show: 'library' | 'capture' | 'nothing'
}

export interface LaunchQueue {
  /** Delivers a request, or queues it if there is no handler yet. */
  give(handed: LaunchRequest): void
  /** Replaces the handler and delivers the queued requests to it. */
  take(taker: (handed: LaunchRequest) => void): void
  isEmpty(): boolean
}

/** Maximum number of requests queued before the app is ready. */
const maxQueued = 50

export function createLaunchQueue(): LaunchQueue {
  let waiting: LaunchRequest[] = []
  let taker: ((handed: LaunchRequest) => void) | undefined
  return {
    give(handed) {
      if (taker) taker(handed)
      else if (waiting.length < maxQueued) waiting.push(handed)
    },
    isEmpty: () => waiting.length === 0,
    take(next) {
      taker = next
      const before = waiting
      waiting = []
      for (const handed of before) next(handed)
    },
  }
}
