/** Deduplicates conversations in overlapping shards, so that reports do not count identical copies twice. */
import type { Conversation } from '../../../contract/content.ts'

/** Returns a predicate that accepts a conversation if its key is new or it is newer than the previous copy. */
export function createDuplicateFilter(): (conversation: Conversation) => boolean {
  const seen = new Map<string, number>()
  return ({ key, updated = 0, asOf = 0 }) => {
    const since = Math.max(updated, asOf)
    const before = seen.get(key)
    if (before !== undefined && before >= since) return false
    seen.set(key, since)
    return true
  }
}
