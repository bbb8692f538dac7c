/** Repeats an upload while the node is busy. That is safe, because sending the same file again adds nothing. */
import { backoff } from '../../contract/backoff.ts'
import { MINUTE } from '../../contract/durations.ts'
import { isVivimError, type VivimError } from '../../contract/errors.ts'

const DELAYS = { first: 1000, most: 15_000 } as const
/** A node that refuses a large body early can also break the connection. A wrong address must still fail soon. */
const UNREACHABLE_RETRIES = 2

export interface Patience {
  /** The limit for all waits together. */
  milliseconds: number
  wait(milliseconds: number, reason: VivimError): Promise<void>
}

/** Throws the last refusal once the time is used up, and at once if the node names a longer wait. */
export async function untilFree<T>(send: () => Promise<T>, { milliseconds, wait }: Patience): Promise<T> {
  let [waited, unreachable] = [0, 0]
  for (let failures = 1; ; failures++) {
    try {
      return await send()
    } catch (error) {
      if (!isVivimError(error, 'too-many-requests', 'unavailable', 'storage-busy', 'peer-unreachable')) throw error
      // The node rounds its wait up to whole minutes.
      const atLeast = (Number(/Try again in (\d+) min/.exec(error.detail ?? '')?.[1] ?? 1) - 1) * MINUTE
      const delay = backoff(DELAYS, failures)
      if (waited + Math.max(delay, atLeast) > milliseconds) throw error
      if (error.code === 'peer-unreachable' && ++unreachable > UNREACHABLE_RETRIES) throw error
      await wait(delay, error)
      waited += delay
    }
  }
}
