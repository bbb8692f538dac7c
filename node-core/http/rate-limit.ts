/** Limits unauthenticated requests per client address. */

import rateLimit from '@fastify/rate-limit'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { VivimError } from '../contract/errors.ts'
import type { RateCounters } from '../ports/rate-counters.ts'

export type RateLimit = (request: FastifyRequest, reply: FastifyReply) => Promise<void>

const WINDOW_MS = 60_000

/**
 * Returns a factory of hooks. Each hook counts separately, so a flooded inbox does not prevent signing in. With `shared`, the
 * limit also applies to the sum over all processes, which must create their hooks in the same order.
 */
export async function rateLimits(
  app: FastifyInstance,
  perMinute: number,
  isExempt: (request: FastifyRequest) => boolean,
  shared?: RateCounters,
): Promise<() => RateLimit> {
  await app.register(rateLimit, { global: false, cache: 10_000 })
  let hooks = 0
  return () => {
    const hook = hooks++
    const count = app.createRateLimit({ max: perMinute, timeWindow: WINDOW_MS })
    /** Undefined if the request is allowed. The local count comes first, so a flood does not reach the shared counters. */
    async function secondsToWait(request: FastifyRequest): Promise<number | undefined> {
      const local = await count(request)
      if (local.isAllowed) return undefined
      if (local.isExceeded) return local.ttlInSeconds
      const total = await shared?.hit(`${hook}/${local.key}`, WINDOW_MS)
      return total && total.count > perMinute ? Math.ceil(total.remainingMs / 1000) : undefined
    }
    return async (request, reply) => {
      if (isExempt(request)) return
      if (!request.ip) throw new VivimError('cancelled')
      const seconds = await secondsToWait(request)
      if (seconds === undefined) return
      reply.header('retry-after', seconds)
      throw new VivimError('too-many-requests')
    }
  }
}
