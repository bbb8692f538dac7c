/**
 * Remembers under which of the account's addresses other servers know its posts, replies and followers. An id holds the address,
 * and a server ignores a change that names another id or comes from another actor.
 */
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'

const MAX_ORIGINS = 8

export interface KnownIds {
  /** Oldest first. Undefined if nothing was noted, as for what an earlier release sent. */
  origins(account: Did, name: string): Promise<string[] | undefined>
  /** Returns false if it was noted already. */
  note(account: Did, name: string, origin: string): Promise<boolean>
  /** Whether any server knows anything under this origin. */
  isInUse(account: Did, origin: string): Promise<boolean>
}

/** The name for a post that one server fetched or responded to. A post that was delivered is named by its id alone. */
export const readBy = (post: string, actor: string): string => `${post} ${new URL(actor).host}`

export function createKnownIds(context: ContextWith<'clock' | 'storage'>): KnownIds {
  const cache = createCache<string[]>(context, {
    name: 'federation.known-ids',
    source: 'none',
    subject: 'none',
    time: () => context.clock.now(),
    groups: (origins) => origins,
    limits: () => ({ items: 200_000, bytes: Infinity }),
  })
  return {
    origins: cache.get,
    async note(account, name, origin) {
      const known = (await cache.get(account, name)) ?? []
      if (known.at(-1) === origin) return false
      await cache.put(account, name, [...known.filter((one) => one !== origin), origin].slice(-MAX_ORIGINS))
      return true
    },
    isInUse: async (account, origin) => (await cache.list(account, { group: origin, limit: 1 })).items.length > 0,
  }
}
