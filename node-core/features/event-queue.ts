/** Turns pushed events into the stream that an `events` method returns. */
import { VivimError } from '../contract/errors.ts'

const MAX_QUEUED_EVENTS = 5000

/** Pushes its first events before it resolves, and later ones until `signal` aborts. */
export type EventSource<T> = (push: (event: T) => void, signal: AbortSignal) => Promise<void>

/** The stream ends when `signal` aborts, and fails with `connection-behind` if its reader falls too far behind. */
export async function queueEvents<T>(signal: AbortSignal, ...sources: EventSource<T>[]): Promise<AsyncIterable<T>> {
  let queue: T[] | undefined = []
  let waiting: ((result: IteratorResult<T>) => void) | undefined
  const done = { done: true, value: undefined } as const

  function push(value: T): void {
    const reader = waiting
    waiting = undefined
    if (reader) reader({ done: false, value })
    else if (queue && queue.push(value) > MAX_QUEUED_EVENTS) queue = undefined
  }
  function next(): Promise<IteratorResult<T>> {
    if (signal.aborted) return Promise.resolve(done)
    if (!queue) return Promise.reject(new VivimError('connection-behind'))
    if (queue.length > 0) return Promise.resolve({ done: false, value: queue.shift() as T })
    return new Promise((resolve) => {
      waiting = resolve
    })
  }

  signal.addEventListener('abort', () => waiting?.(done), { once: true })
  for (const source of sources) await source(push, signal)
  return { [Symbol.asyncIterator]: () => ({ next }) }
}
