/** Counts the posts that have arrived since the user last looked at the feed on this node. */
import { createCache } from '../../base/cache/index.ts'
import type { feed } from '../../contract/api/social/feed.ts'
import type { Handlers } from '../../contract/method.ts'
import type { FeedDeps } from './deps.ts'
import { isExpired } from './rules.ts'

const POSTS_COUNTED = 100

export function unreadHandlers({
  context,
  timeline,
  people,
  notifications,
}: FeedDeps): Pick<Handlers<typeof feed>, 'feed.unread' | 'feed.mark-seen'> {
  const { clock } = context
  const seen = createCache<number>(context, {
    name: 'feed.seen',
    time: (time) => time,
    limits: () => ({ items: 1, bytes: Infinity }),
  })
  return {
    async 'feed.unread'(_, { account }) {
      const since = (await seen.get(account, '')) ?? 0
      const rows = await timeline.scan(account, undefined, undefined, POSTS_COUNTED)
      const now = clock.now()
      // A time in the future came from a wrong clock, and could not be marked as seen.
      const isNew = (arrived = 0): boolean => arrived > since && arrived <= now
      const authors = rows.flatMap(({ entry }) =>
        entry && isNew(entry.arrived) && !isExpired(entry.post, now) ? entry.post.author : [],
      )
      const relationOf = await people.relations(account, authors)
      return { posts: authors.filter((author) => !relationOf(author).hidden).length }
    },
    async 'feed.mark-seen'(_, { account }) {
      await seen.put(account, '', clock.now())
      notifications.refresh(account, 'feed')
      return {}
    },
  }
}
