/** Request timeouts. Without them, a request to a dead address can hang. */
import { VivimError } from '../../node-core/contract/errors.ts'
import type { Call } from '../client.ts'

/** Request timeout in milliseconds. */
export const requestTimeoutMs = 30_000

/** Runs `ask` and throws `unavailable` if it times out. */
export async function withTimeout<T>(
  milliseconds: number,
  signal: AbortSignal | undefined,
  ask: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const late = new AbortController()
  const timer = setTimeout(() => late.abort(), milliseconds)
  try {
    return await ask(AbortSignal.any([late.signal, ...(signal ? [signal] : [])]))
  } catch (error) {
    throw late.signal.aborted ? new VivimError('unavailable', 'The node does not answer.', { cause: error }) : error
  } finally {
    clearTimeout(timer)
  }
}

/** Adds the default timeout to every call. */
export const withRequestTimeout =
  (call: Call): Call =>
  (method, input, signal) =>
    withTimeout(requestTimeoutMs, signal, (limited) => call(method, input, limited))
