/** Counts and logs finished operations. Only the operation's kind and an error code are recorded. */

import { Counter } from '@prometheus-io/client'
import type { FeatureContext } from '../../base/feature.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Clock } from '../../ports/clock.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'

type Logger = FeatureContext['logger']
export type Operation = 'import' | 'backup' | 'sign-up' | 'sign-in' | 'sync'

export interface Operations {
  readonly counter: Counter<'operation' | 'result'>
  succeeded(operation: Operation): void
  failed(operation: Operation, error: unknown): void
  /** Runs `work` and records its outcome. */
  track<T>(operation: Operation, work: () => T | Promise<T>): Promise<T>
  /** Starts logging. A one-off command never calls this, since it reports its own errors. */
  logTo(logger: Logger): void
}

/** Per operation, so that a stranger's failed sign-ins cannot fill the disk or hide other failures. */
const LINES_PER_MINUTE = 10
/** Sign-ins and sync requests are too frequent to log when they succeed. */
const loggedSuccesses: readonly Operation[] = ['import', 'backup', 'sign-up']

export function createOperations(clock: Clock): Operations {
  const counter = new Counter({
    name: 'vivim_operations_total',
    help: 'Finished imports, backups, sign-ups, sign-ins and incoming sync requests. The result is "ok" or an error code.',
    labelNames: ['operation', 'result'],
    registers: [],
  })
  const mayLog = createRateLimiter(clock, LINES_PER_MINUTE, 60_000)
  let logger: Logger | undefined

  function succeeded(operation: Operation): void {
    counter.inc({ operation, result: 'ok' })
    if (loggedSuccesses.includes(operation) && mayLog(`${operation} ok`)) logger?.info({ operation }, `${operation} finished`)
  }
  function failed(operation: Operation, error: unknown): void {
    const code = isVivimError(error) ? error.code : 'internal'
    counter.inc({ operation, result: code })
    if (code !== 'cancelled' && mayLog(operation)) logger?.error({ operation, code }, `${operation} failed`)
  }
  return {
    counter,
    succeeded,
    failed,
    async track(operation, work) {
      try {
        const result = await work()
        succeeded(operation)
        return result
      } catch (error) {
        failed(operation, error)
        throw error
      }
    },
    logTo(next) {
      logger = next
    },
  }
}
