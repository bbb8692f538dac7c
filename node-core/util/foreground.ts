/**
 * Lets a person's requests go before a backlog, such as the mail that arrived overnight. All nodes in a process share its main
 * thread, so this state is the process's.
 */
import type { Clock } from '../ports/clock.ts'

/** One click causes several requests with short gaps, and the page then needs a core to draw the result. */
const SETTLE_MS = 200
/** A backlog advances at least this often, however many requests there are. */
const MAX_WAIT_MS = 400
/** The most by which one backlog is delayed. */
export const MAX_BACKLOG_DELAY_MS = 10_000
const BACKLOG_ENDS_MS = 2000

/** A flag that clears itself when it has not been set for some time. */
function createFlag(milliseconds: number, onClear?: () => void): { set(): void; isSet(): boolean } {
  let timer: NodeJS.Timeout | undefined
  function clear(): void {
    timer = undefined
    onClear?.()
  }
  return {
    set() {
      timer = timer?.refresh() ?? setTimeout(clear, milliseconds).unref()
    },
    isSet: () => timer !== undefined,
  }
}

export function createForeground() {
  const waiting = new Set<() => void>()

  let running = 0
  let needingBacklog = 0
  let delayMs = 0
  const settling = createFlag(SETTLE_MS, () => {
    if (running === 0) for (const resume of waiting) resume()
  })
  const backlog = createFlag(BACKLOG_ENDS_MS, () => {
    delayMs = 0
  })

  return {
    /** Runs a request that a person is waiting for. */
    async run<T>(request: () => Promise<T>): Promise<T> {
      running++
      try {
        return await request()
      } finally {
        running--
        settling.set()
      }
    },
    /** Await this before each step of a backlog, while holding no lock. */
    async giveWay(clock: Pick<Clock, 'monotonic'>): Promise<void> {
      backlog.set()
      if ((running === 0 && !settling.isSet()) || needingBacklog > 0 || delayMs + MAX_WAIT_MS > MAX_BACKLOG_DELAY_MS) return
      const started = clock.monotonic()
      const { promise, resolve } = Promise.withResolvers<void>()
      const limit = setTimeout(resolve, MAX_WAIT_MS)
      waiting.add(resolve)
      await promise
      waiting.delete(resolve)
      clearTimeout(limit)
      delayMs += clock.monotonic() - started
    },
    /** For a request that needs the backlog's result. `wait` gets the delay so far, to add to its time limit. */
    async awaitBacklog<T>(wait: (delayMs: number) => Promise<T>): Promise<T> {
      needingBacklog++
      for (const resume of waiting) resume()
      return await wait(delayMs + (waiting.size > 0 ? MAX_WAIT_MS : 0)).finally(() => needingBacklog--)
    },
    /** Whether a person is waiting, or was a moment ago. */
    isBusy: (): boolean => running > 0 || settling.isSet(),
    hasBacklog: backlog.isSet,
  }
}

export const foreground = createForeground()
