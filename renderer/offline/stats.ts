/** Offline cache statistics for the UI. */

import type { OfflineCache } from './cache.ts'
import { isChange } from './chain.ts'
import type { Outbox, RejectedChange } from './outbox.ts'

export interface CacheStats {
  /** Whether responses come from the cache. */
  readonly away: boolean
  /** Changes that the node does not have yet. */
  readonly waiting: number
  readonly refused: readonly RejectedChange[]
  readonly conversations: number
  /** Cache size and limit, in bytes. */
  readonly size: number
  readonly budget: number
  /** Whether the browser granted persistent storage. */
  readonly persisted: boolean
  /** Whether the browser evicted the cache. */
  readonly evicted: boolean
}

/** Cache limits: in bytes, and as a share of the browser's quota. */
const maxCacheBytes = 256 * 1024 * 1024
const share = 0.5

/** The cache limit in bytes. */
export const budgetOf = async (storage: StorageManager): Promise<number> =>
  Math.min(maxCacheBytes, ((await storage.estimate()).quota ?? maxCacheBytes) * share)

/** Reads the current statistics. */
export async function readCacheStats(
  held: OfflineCache,
  outbox: Outbox,
  storage: StorageManager,
): Promise<Omit<CacheStats, 'away' | 'evicted'>> {
  const rows = await held.rows()
  return {
    waiting: (await outbox.waiting()).filter(isChange).length,
    refused: await outbox.refused(),
    conversations: rows.length,
    size: rows.reduce((sum, row) => sum + row.size, 0),
    budget: await budgetOf(storage),
    persisted: await storage.persisted(),
  }
}
