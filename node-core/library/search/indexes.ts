/** Per-account search indexes with a shared cache. */

import type { Sealer } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import { type SearchIndex, searchIndex } from './matching/search.ts'
import { BlockCache } from './segments/cache.ts'

export interface SearchIndexes {
  /** The index for a local account id. */
  of(account: number): SearchIndex
  /** Reopens the index on its next use. Call after the account's keys change. */
  forget(account: number): void
  /** Frees the memory of all indexes. */
  release(): void
}

/** @param bytes cache size for decrypted blocks */
export function createSearchIndexes(reader: Reader, sealerOf: (account: number) => Sealer, bytes: number): SearchIndexes {
  const cache = new BlockCache(bytes)
  const indexes = new Map<number, SearchIndex>()
  const release = (): void => {
    for (const index of indexes.values()) index.release()
  }
  return {
    of(account) {
      return indexes.getOrInsertComputed(account, () => searchIndex({ reader, sealer: sealerOf(account), account, cache }))
    },
    forget: (account) => void indexes.delete(account),
    release,
  }
}
