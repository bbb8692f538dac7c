/** Reading positions in posts. They change all the time, so they are kept in the cache and not in the log. */
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import { editedAt, unitOf } from './passages.ts'
import type { Timeline } from './timeline.ts'

const MAX_POSITIONS = 200

export function createPositions(context: ContextWith<'clock' | 'storage'>, timeline: Timeline) {
  const stored = createCache<{ id: string; unit: number; above: number; edited: number; time: number }>(context, {
    name: 'feed.position',
    source: 'none',
    subject: 'none',
    time: ({ time }) => time,
    limits: () => ({ items: MAX_POSITIONS, bytes: Infinity }),
  })
  return {
    /** Undefined if an edit has changed or removed its unit. */
    async get(account: Did, post: StoredPost): Promise<{ index: number; above: number } | undefined> {
      const kept = await stored.get(account, post.id)
      const index = kept && unitOf(post, kept)
      return kept && index !== undefined ? { index, above: kept.above } : undefined
    },
    set: (account: Did, post: StoredPost, unit: number, above: number): Promise<void> =>
      stored.put(account, post.id, { id: post.id, unit, above, edited: editedAt(post), time: context.clock.now() }),
    forget: stored.delete,
    /** For posts that were evicted, or that another of the account's computers removed. */
    async sweep(account: Did): Promise<void> {
      for (const { id } of (await stored.list(account, { limit: MAX_POSITIONS })).items)
        if (!(await timeline.find(account, id))) await stored.delete(account, id)
    },
  }
}
