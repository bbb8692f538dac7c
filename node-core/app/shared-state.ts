/** Chooses where ephemeral state lives: in Redis if it is configured, otherwise in this process. */
import { memoryPresence } from '../adapters/presence-memory/presence.ts'
import { memoryPubSub } from '../adapters/pubsub-memory/pubsub.ts'
import type { PresenceStore } from '../ports/presence.ts'
import type { PubSub } from '../ports/pubsub.ts'
import type { RateCounters } from '../ports/rate-counters.ts'
import type { CleanupStack } from './cleanup.ts'
import type { StoreWith } from './storage/store.ts'

export interface SharedState {
  readonly pubsub: PubSub
  readonly presence: PresenceStore
  readonly rateCounters?: RateCounters
}

export async function openSharedState(
  { config, clock, failed }: StoreWith<'clock' | 'config' | 'failed'>,
  closing: CleanupStack,
): Promise<SharedState> {
  if (config.redisUrl === undefined)
    return { pubsub: memoryPubSub(failed('notifying a subscriber')), presence: memoryPresence(clock) }
  const { openRedis } = await import('../adapters/redis/redis.ts')
  const redis = await openRedis(config.redisUrl, failed('using Redis'))
  closing.push(() => redis[Symbol.dispose]())
  return redis
}
