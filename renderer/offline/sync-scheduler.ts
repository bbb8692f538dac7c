/**
 * Schedules sync attempts one at a time, at the earliest requested moment. A request during an attempt starts another right
 * after it.
 */
import { backoff } from '../../node-core/contract/backoff.ts'

export interface SyncScheduler {
  /** Tries immediately and resets the backoff. */
  now(): void
  /** Tries after the current backoff. */
  soon(): void
  /** Debounced, since changes come in bursts. Does not delay other requests. */
  whenQuiet(): void
  close(): void
}

/** In milliseconds. */
const retryDelays = { first: 2000, most: 30_000 }
const debounceMs = 1000

/** `attempt` resolves to whether it finished and never rejects. Its signal aborts when another attempt is due. */
export function createSyncScheduler(attempt: (asked: AbortSignal) => Promise<boolean>): SyncScheduler {
  const timers = new Set<ReturnType<typeof setTimeout>>()
  let settling: ReturnType<typeof setTimeout> | undefined
  let running: AbortController | undefined
  let failures = 0
  let closed = false

  const clear = () => {
    for (const timer of timers) clearTimeout(timer)
    timers.clear()
    clearTimeout(settling)
  }
  const within = (milliseconds: number) => {
    if (!closed) timers.add(setTimeout(begin, milliseconds))
  }
  const begin = async () => {
    if (running) return running.abort()
    let asked: AbortController
    let done: boolean
    do {
      clear()
      running = asked = new AbortController()
      done = await attempt(asked.signal)
    } while (asked.signal.aborted && !closed)
    running = undefined
    failures = done ? 0 : failures + 1
    if (!done) within(backoff(retryDelays, failures))
  }
  const whenQuiet = () => {
    clearTimeout(settling)
    // Remote changes wait for the running attempt instead of aborting it.
    if (!closed) settling = setTimeout(() => (running ? whenQuiet() : void begin()), debounceMs)
  }
  return {
    now() {
      failures = 0
      within(0)
    },
    soon: () => within(backoff(retryDelays, failures + 1)),
    whenQuiet,
    close() {
      closed = true
      clear()
    },
  }
}
