/** A cache whose changes also reach the account's other computers. Each of them applies its own limits. */
import type { ContextWith } from '../feature.ts'
import type { RowKind } from '../shared-rows.ts'
import { type CacheOptions, createCache } from './cache.ts'
import type { Cache } from './types.ts'

/** How many of the existing values a new computer gets. */
const FIRST_VALUES = 500

interface SharedOptions<T> extends CacheOptions<T>, Pick<RowKind<T>, 'isMinor' | 'quotingKeyOf'> {
  /** Without it, a new computer gets only later changes. */
  keyOf?(value: T): string
}

export function createSharedCache<T>(
  context: ContextWith<'clock' | 'sharedRows' | 'storage'>,
  options: SharedOptions<T>,
): Cache<T> {
  const { name, isMinor, keyOf, quotingKeyOf } = options
  const cache = createCache(context, options)
  const changed = context.sharedRows.define<T>({
    name,
    isMinor,
    keyOf,
    quotingKeyOf,
    keys: async (account) => (keyOf ? (await cache.list(account, { limit: FIRST_VALUES })).items.map(keyOf) : []),
    read: cache.get,
    write: (account, key, value) => (value === undefined ? cache.delete(account, key) : cache.put(account, key, value)),
  })
  const groupDeleted = context.sharedRows.define({
    name: `${name} group`,
    isMinor,
    read: async () => undefined,
    write: cache.deleteGroup,
  })
  return {
    ...cache,
    put: (account, key, value) => cache.put(account, key, value).then(() => changed(account, key)),
    delete: (account, key) => cache.delete(account, key).then(() => changed(account, key)),
    deleteGroup: (account, group) => cache.deleteGroup(account, group).then(() => groupDeleted(account, group)),
  }
}
