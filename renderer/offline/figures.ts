/** Offline cache statistics for the UI. */
import { isChange } from './chain.ts'
import type { Held } from './held.ts'
import type { Outbox, Refused } from './outbox.ts'

export interface Figures {
  /** Whether responses come from the cache. */
  readonly away: boolean
  /** Changes that the node does not have yet. */
  readonly waiting: number
  readonly refused: readonly Refused[]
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
const mostHeld = 256 * 1024 * 1024
const share = 0.5

/** The cache limit in bytes. */
export const budgetOf = async (storage: StorageManager): Promise<number> =>
  Math.min(mostHeld, ((await storage.estimate()).quota ?? mostHeld) * share)

/** Reads the current statistics. */
export async function countHeld(held: Held, outbox: Outbox, storage: StorageManager): Promise<Omit<Figures, 'away' | 'evicted'>> {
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
