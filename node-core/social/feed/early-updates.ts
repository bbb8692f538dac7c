/**
 * Keeps the replies and deletions that arrive before their post. A lost post with files comes again only on request, long after
 * its replies were confirmed. The sender may still be a stranger, such as a new member whom the owner has yet to announce.
 */

import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { DAY } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import type { ThreadUpdate } from './messages.ts'

const LIMITS = { items: 200, bytes: 4 * 1024 * 1024, age: 30 * DAY }

interface EarlyUpdate {
  from: string
  update: ThreadUpdate
  time: number
}
interface EarlyUpdates {
  keep(account: Did, from: string, update: ThreadUpdate): Promise<void>
  /** Oldest first. */
  list(account: Did, post: string): Promise<EarlyUpdate[]>
  forget(account: Did, post: string): Promise<void>
}

export function createEarlyUpdates(context: ContextWith<'clock' | 'random' | 'storage'>): EarlyUpdates {
  const cache = createCache<EarlyUpdate>(context, {
    name: 'feed.early-update',
    source: 'post',
    subject: 'none',
    time: ({ time }) => time,
    groups: ({ update }) => [update.post],
    limits: () => LIMITS,
  })
  return {
    async keep(account, from, update) {
      if (update.replies.length + update.deleted.length > 0 || update.outcome)
        await cache.put(account, context.random(16).toHex(), { from, update, time: context.clock.now() })
    },
    list: async (account, post) => (await cache.list(account, { group: post, limit: LIMITS.items })).items.reverse(),
    async forget(account, post) {
      if (!(await cache.isEmpty(account))) await cache.deleteGroup(account, post)
    },
  }
}
