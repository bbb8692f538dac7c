/** Finds the posts and replies that have arrived since the user last looked at the feed on this node. */
import { createCache } from '../../base/cache/index.ts'
import type { feed } from '../../contract/api/social/feed.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import type { FeedDeps } from './deps.ts'
import { isExpired } from './rules.ts'

const POSTS_COUNTED = 100

/** Ids of posts, newest first. `replied` has one for each reply that the user was notified of. */
export async function newsSince(
  { context, timeline, people, notifications }: FeedDeps,
  account: Did,
  since: number,
): Promise<{ arrived: string[]; replied: string[] }> {
  const [rows, notices] = await Promise.all([
    timeline.scan(account, undefined, undefined, POSTS_COUNTED),
    notifications.since(account, since),
  ])
  const now = context.clock.now()
  // A time in the future came from a wrong clock, and could not be marked as seen.
  const isNew = (time = 0): boolean => time > since && time <= now
  const posts = rows.flatMap(({ entry }) => (entry && isNew(entry.arrived) && !isExpired(entry.post, now) ? entry.post : []))
  const relationOf = await people.relations(
    account,
    posts.map(({ author }) => author),
  )
  return {
    arrived: posts.flatMap(({ id, author }) => (relationOf(author).hidden ? [] : id)),
    replied: notices.flatMap(({ kind, key, subject, time }) =>
      (kind === 'reply' || kind === 'mention') && key && subject && isNew(time) ? subject : [],
    ),
  }
}

export function unreadHandlers(deps: FeedDeps): Pick<Handlers<typeof feed>, 'feed.unread' | 'feed.mark-seen'> {
  const { context, notifications } = deps
  const seen = createCache<number>(context, {
    name: 'feed.seen',
    time: (time) => time,
    limits: () => ({ items: 1, bytes: Infinity }),
  })
  return {
    async 'feed.unread'(_, { account }) {
      const since = (await seen.get(account, '')) ?? 0
      const { arrived, replied } = await newsSince(deps, account, since)
      return { posts: arrived.length, ...(replied.length > 0 && { replies: replied.length }), since }
    },
    async 'feed.mark-seen'(_, { account }) {
      await seen.put(account, '', context.clock.now())
      notifications.refresh(account, 'feed')
      return {}
    },
  }
}
