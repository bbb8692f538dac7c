/** A bounded queue between code that pushes values and one reader. */
import { VivimError } from '../contract/errors.ts'

const MAX_QUEUED_EVENTS = 5000

export interface AsyncQueue<T> {
  /** Does nothing once the queue has ended. */
  put(value: T): void
  /** The reader still gets the values that are waiting. */
  end(): void
  /** Push alternative to `read`. `to` must not block; `over` is called when the queue ends. */
  deliver(to: (value: T) => void, over: () => void): void
  /** Yields values until the queue ends or `signal` aborts. Can be consumed once. */
  read(signal?: AbortSignal): AsyncGenerator<T, void, undefined>
}

/** When more than `limit` values wait, the queue ends, drops the oldest, or fails its reader with `connection-behind`. */
export function createAsyncQueue<T>(limit: number, overflow: 'end' | 'drop-oldest' | 'fail'): AsyncQueue<T> {
  const waiting: T[] = []
  let ended = false
  let failed = false
  let wake = (): void => {}
  let give: ((value: T) => void) | undefined
  function end(): void {
    ended = true
    wake()
  }
  return {
    put(value) {
      if (ended) return
      if (give) give(value)
      else if (waiting.push(value) <= limit) wake()
      else if (overflow === 'drop-oldest') waiting.shift()
      else {
        failed = overflow === 'fail'
        if (failed) waiting.length = 0
        end()
      }
    },
    end,
    deliver(to, over) {
      for (const value of waiting.splice(0)) to(value)
      give = to
      wake = over
      if (ended) over()
    },
    async *read(signal) {
      signal?.addEventListener('abort', end, { once: true })
      try {
        while (!signal?.aborted) {
          if (failed) throw new VivimError('connection-behind')
          if (waiting.length > 0) yield waiting.shift() as T
          else if (ended) return
          else
            await new Promise<void>((resolve) => {
              wake = resolve
            })
        }
      } finally {
        signal?.removeEventListener('abort', end)
      }
    },
  }
}

/** Pushes its first events before it resolves, and later ones until `signal` aborts. */
export type EventSource<T> = (push: (event: T) => void, signal: AbortSignal) => Promise<void>

/** Merges sources into the stream that an `events` method returns. Error: `connection-behind`. */
export async function queueEvents<T>(signal: AbortSignal, ...sources: EventSource<T>[]): Promise<AsyncIterable<T>> {
  const queue = createAsyncQueue<T>(MAX_QUEUED_EVENTS, 'fail')
  for (const source of sources) await source(queue.put, signal)
  return queue.read(signal)
}
