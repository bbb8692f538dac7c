/** Limits unauthenticated requests per client address. */
import type { FastifyReply, FastifyRequest } from 'fastify'
import { VivimError } from '../contract/errors.ts'
import type { Clock } from '../ports/clock.ts'
import type { RateCounters } from '../ports/rate-counters.ts'
import { clientKey } from '../util/client-key.ts'
import { createRateLimiter } from '../util/rate-limiter.ts'

export type RateLimit = (request: FastifyRequest, reply: FastifyReply) => Promise<void>

const WINDOW_MS = 60_000

/**
 * Returns a factory of hooks. Each hook counts separately, so a flooded inbox does not prevent signing in. With `shared`, the
 * limit also applies to the sum over all processes, which must create their hooks in the same order.
 */
export function rateLimits(
  clock: Pick<Clock, 'now'>,
  perMinute: number,
  isExempt: (request: FastifyRequest) => boolean,
  shared?: RateCounters,
): () => RateLimit {
  let hooks = 0
  return () => {
    const hook = hooks++
    const allow = createRateLimiter(clock, perMinute, WINDOW_MS)
    /** Undefined if the request is allowed. The local count comes first, so a flood does not reach the shared counters. */
    async function millisecondsToWait(client: string): Promise<number | undefined> {
      if (!allow(client)) return allow.remainingMs(client)
      const total = await shared?.hit(`${hook}/${client}`, WINDOW_MS)
      return total && total.count > perMinute ? total.remainingMs : undefined
    }
    return async (request, reply) => {
      if (isExempt(request)) return
      if (!request.ip) throw new VivimError('cancelled')
      const milliseconds = await millisecondsToWait(clientKey(request.ip))
      if (milliseconds === undefined) return
      reply.header('retry-after', Math.ceil(milliseconds / 1000))
      throw new VivimError('too-many-requests')
    }
  }
}
