/** A restored notification may quote a post or a reply that was taken back since. Its writer will not say so again. */
import { isDeepStrictEqual } from 'node:util'
import type { MergeSide } from './merge-side.ts'

const PAGE = 100

export async function repeatQuoteChanges(from: MergeSide, into: MergeSide): Promise<void> {
  const { did } = into.account
  for (const { name, quotingKeyOf, write } of into.context.sharedRows.kinds.values()) {
    const [restored, previous] = [into.context.caches.get(name), from.context.caches.get(name)]
    if (!quotingKeyOf || !restored || !previous) continue
    let cursor: string | undefined
    do {
      const { items, next } = await restored.list(did, { cursor, limit: PAGE })
      const keys = items.map(quotingKeyOf)
      const later = await previous.getMany(did, keys)
      for (const [at, key] of keys.entries()) if (!isDeepStrictEqual(items[at], later[at])) await write(did, key, later[at])
      cursor = next ?? undefined
    } while (cursor)
  }
}
