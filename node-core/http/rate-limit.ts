/** Limits unauthenticated requests per client address. */
import { isIPv6 } from 'node:net'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { VivimError } from '../contract/errors.ts'
import type { Clock } from '../ports/clock.ts'
import type { RateCounters } from '../ports/rate-counters.ts'
import { createRateLimiter } from '../util/rate-limiter.ts'

export type RateLimit = (request: FastifyRequest, reply: FastifyReply) => Promise<void>

const WINDOW_MS = 60_000

/** The key that an address is counted under. An IPv6 subscriber has a whole /64 network, so it counts as one client. */
export function clientKey(address: string): string {
  if (!isIPv6(address)) return address
  const [head = [], tail = []] = new URL(`http://[${address.split('%')[0]}]`).hostname
    .slice(1, -1)
    .split('::')
    .map((half) => half.split(':').flatMap((group) => (group ? Number.parseInt(group, 16) : [])))
  const groups = [...head, ...new Array<number>(8 - head.length - tail.length).fill(0), ...tail]
  const isMappedIpv4 = groups.slice(0, 6).join() === '0,0,0,0,0,65535'
  return isMappedIpv4
    ? groups
        .slice(6)
        .flatMap((group) => [group >> 8, group & 255])
        .join('.')
    : `${groups
        .slice(0, 4)
        .map((group) => group.toString(16))
        .join(':')}::`
}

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
