/** Limits unauthenticated requests per client address. */

import rateLimit from '@fastify/rate-limit'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { VivimError } from '../contract/errors.ts'

export type RateLimit = (request: FastifyRequest, reply: FastifyReply) => Promise<void>

/** Returns a factory of hooks. Each hook counts separately, so a flooded inbox does not prevent signing in. */
export async function rateLimits(
  app: FastifyInstance,
  perMinute: number,
  isExempt: (request: FastifyRequest) => boolean,
): Promise<() => RateLimit> {
  await app.register(rateLimit, { global: false, cache: 10_000 })
  return () => {
    const count = app.createRateLimit({ max: perMinute, timeWindow: 60_000 })
    return async (request, reply) => {
      if (isExempt(request)) return
      if (!request.ip) throw new VivimError('cancelled')
      const result = await count(request)
      if (result.isAllowed || !result.isExceeded) return
      reply.header('retry-after', result.ttlInSeconds)
      throw new VivimError('too-many-requests')
    }
  }
}
