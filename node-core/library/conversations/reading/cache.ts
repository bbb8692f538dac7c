/** The library's caches, bounded by bytes. */
import { LRUCache } from 'lru-cache'

/** Values over half the limit are not cached, so that one of them cannot evict everything else. */
export function createCache<V extends object>(bytes: number): LRUCache<string, V> {
  const maxSize = Math.max(1, Math.floor(bytes))
  return new LRUCache({ maxSize, maxEntrySize: Math.ceil(maxSize / 2) })
}
