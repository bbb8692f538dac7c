/** The state that a cluster's processes share through Redis. None of it is durable, and a node keeps serving without it. */
import type { PresenceStore } from '../../ports/presence.ts'
import type { PubSub } from '../../ports/pubsub.ts'
import type { RateCounters } from '../../ports/rate-counters.ts'
import { systemClock } from '../clock.ts'
import { memoryPresence } from '../presence-memory/presence.ts'
import { type Connection, connect } from './connection.ts'
import { redisPresence } from './presence.ts'
import { redisPubSub } from './pubsub.ts'

export interface RedisAdapters extends Disposable {
  readonly pubsub: PubSub
  readonly presence: PresenceStore
  readonly rateCounters: RateCounters
}

/** Succeeds even if Redis is down, and connects when it comes up. */
export async function openRedis(url: string, onError: (error: unknown) => void): Promise<RedisAdapters> {
  const [commands, subscriber] = await Promise.all([connect(url, onError), connect(url, onError)])
  return {
    pubsub: redisPubSub(commands, subscriber, onError),
    presence: redisPresence(commands, memoryPresence(systemClock)),
    rateCounters: redisRateCounters(commands),
    [Symbol.dispose]() {
      commands.close()
      subscriber.close()
    },
  }
}

const countHit = `local count = redis.call('INCR', KEYS[1])
if count == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end
return {count, redis.call('PTTL', KEYS[1])}`

const redisRateCounters = ({ client, attempt }: Connection): RateCounters => ({
  async hit(key, windowMs) {
    const command = ['EVAL', countHit, '1', `vivim:rate:${key}`, String(windowMs)]
    const reply = await attempt(() => client.sendCommand<[number, number]>(command))
    return reply && { count: reply[0], remainingMs: reply[1] }
  },
})
