/** Makes an async iterable abortable, even while it waits on its source. */
import { VivimError } from '../contract/errors.ts'

/** Yields from `source` until `signal` aborts, then throws `cancelled` without waiting for the source's cleanup. */
export async function* abortable<T>(source: AsyncIterable<T>, signal: AbortSignal | undefined): AsyncGenerator<T> {
  if (!signal) return yield* source
  const pieces = source[Symbol.asyncIterator]()
  const cancelled = () => new VivimError('cancelled', undefined, { cause: signal.reason })
  let done = false
  let abort = () => {}
  const aborted = () => abort()
  signal.addEventListener('abort', aborted, { once: true })
  try {
    while (!done) {
      // One promise per item: racing against a long-lived promise would retain every item.
      const piece = await new Promise<IteratorResult<T>>((resolve, reject) => {
        abort = () => reject(cancelled())
        if (signal.aborted) abort()
        else pieces.next().then(resolve, reject)
      })
      if (piece.done) done = true
      else yield piece.value
    }
  } finally {
    signal.removeEventListener('abort', aborted)
    // Not awaited: a source that hangs in `next` would hang here as well.
    if (!done) pieces.return?.().catch(() => undefined)
  }
}
