/**
 * Schedules sync attempts one at a time, at the earliest requested moment. A request during an attempt starts another right
 * after it.
 */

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
const initialBackoffMs = 2000
const maxBackoffMs = 30_000
const debounceMs = 1000

/** `attempt` resolves to whether it finished and never rejects. Its signal aborts when another attempt is due. */
export function createSyncScheduler(attempt: (asked: AbortSignal) => Promise<boolean>): SyncScheduler {
  const timers = new Set<ReturnType<typeof setTimeout>>()
  let settling: ReturnType<typeof setTimeout> | undefined
  let running: AbortController | undefined
  let pause = initialBackoffMs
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
    if (!done) within(pause)
    pause = done ? initialBackoffMs : Math.min(pause * 2, maxBackoffMs)
  }
  const whenQuiet = () => {
    clearTimeout(settling)
    // Remote changes wait for the running attempt instead of aborting it.
    if (!closed) settling = setTimeout(() => (running ? whenQuiet() : void begin()), debounceMs)
  }
  return {
    now() {
      pause = initialBackoffMs
      within(0)
    },
    soon: () => within(pause),
    whenQuiet,
    close() {
      closed = true
      clear()
    },
  }
}
