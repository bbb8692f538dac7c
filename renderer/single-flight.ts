import { unlessAborted } from './waiting.ts'

/**
 * Shares one in-flight call among concurrent callers. The call is aborted only when every caller has aborted; the next
 * caller starts a new one.
 */
export function singleFlight<T>(work: (signal: AbortSignal) => Promise<T>): (signal?: AbortSignal) => Promise<T> {
  let current: { readonly result: Promise<T>; readonly alone: AbortController; waiting: number } | undefined
  const begin = () => {
    const alone = new AbortController()
    return { alone, result: work(alone.signal), waiting: 0 }
  }
  return async (signal) => {
    signal?.throwIfAborted()
    current ??= begin()
    const one = current
    one.waiting += 1
    try {
      return await unlessAborted(one.result, signal)
    } finally {
      one.waiting -= 1
      if (one.waiting === 0) {
        current = undefined
        one.alone.abort()
      }
    }
  }
}
