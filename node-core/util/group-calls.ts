/** Joins calls that arrive together into one atomic commit, so that they share a disk sync. */
import { VivimError } from '../contract/errors.ts'

const MAX_QUEUED_CALLS = 20_000

/**
 * `commit` gets up to `size` inputs in order of arrival, and returns one result for each. One commit runs at a time.
 * Error: `storage-busy`.
 */
export function groupCalls<Input, Result>(
  size: number,
  commit: (inputs: readonly Input[]) => Promise<readonly Result[]>,
): (input: Input) => Promise<Result> {
  type Call = PromiseWithResolvers<Result> & { input: Input }
  const queue: Call[] = []
  let draining = false
  /** With this many calls, a commit starts at once. The writer then works while this thread prepares the next calls. */
  const enough = size / 4
  let start = (): void => {}

  async function settle(calls: readonly Call[]): Promise<void> {
    try {
      const results = await commit(calls.map(({ input }) => input))
      for (const [index, result] of results.entries()) calls[index]?.resolve(result)
    } catch (error) {
      // One failing call must not fail the others, so each is retried alone.
      if (calls.length === 1) calls[0]?.reject(error)
      else for (const call of calls) await settle([call])
    }
  }
  async function drain(): Promise<void> {
    draining = true
    while (queue.length > 0) {
      if (queue.length < enough)
        await new Promise<void>((resolve) => {
          start = resolve
          setImmediate(resolve)
        })
      await settle(queue.splice(0, size))
    }
    draining = false
  }
  return (input) => {
    if (queue.length >= MAX_QUEUED_CALLS) return Promise.reject(new VivimError('storage-busy'))
    const call = { input, ...Promise.withResolvers<Result>() }
    queue.push(call)
    if (!draining) void drain()
    else if (queue.length >= enough) start()
    return call.promise
  }
}
