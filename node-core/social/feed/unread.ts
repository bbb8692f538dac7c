/** Finds the posts and replies that have arrived since the user last looked at the feed on this node. */

import { createCache } from '../../base/cache/index.ts'
import type { feed } from '../../contract/api/social/feed.ts'
import type { Handlers } from '../../contract/method.ts'
import { closedPosts } from '../../contract/scope.ts'
import type { ProjectLink } from '../../contract/social/post.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'
import type { FeedDeps } from './deps.ts'
import { isClosed, isExpired, isOfProject } from './rules.ts'
import { lists } from './timeline.ts'
import type { Feed } from './types.ts'

const POSTS_COUNTED = 100

/** Ids of posts, newest first. `replied` has one for each reply that the user was notified of. */
export async function newsSince(
  { context, timeline, people, notifications }: FeedDeps,
  { account, scope }: ScopedCall,
  since: number,
  project?: ProjectLink,
): Promise<{ arrived: string[]; replied: string[] }> {
  const [rows, notices, closed] = await Promise.all([
    timeline.scan(account, project && lists.circle(project.circle), undefined, POSTS_COUNTED),
    notifications.since(account, since),
    closedPosts(scope),
  ])
  const now = context.clock.now()
  // A time in the future came from a wrong clock, and could not be marked as seen.
  const isNew = (time = 0): boolean => time > since && time <= now
  const posts = rows
    .flatMap(({ entry }) => (entry && isNew(entry.arrived) && !isExpired(entry.post, now) ? entry.post : []))
    .filter((post) => !isClosed(post, closed) && (!project || isOfProject(post, project)))
  const relationOf = await people.relations(
    account,
    posts.map(({ author }) => author),
  )
  return {
    arrived: posts.flatMap(({ id, author }) => (relationOf(author).hidden ? [] : id)),
    replied: notices.flatMap(({ kind, key, subject, time }) =>
      (kind === 'reply' || kind === 'mention') && key && subject && !closed.has(subject) && isNew(time) ? subject : [],
    ),
  }
}

export function createUnread(
  deps: FeedDeps,
): Pick<Feed, 'countUnread'> & Pick<Handlers<typeof feed>, 'feed.unread' | 'feed.mark-seen'> {
  const { context, notifications } = deps
  const seen = createCache<number>(context, {
    name: 'feed.seen',
    time: (time) => time,
    limits: () => ({ items: 1, bytes: Infinity }),
  })
  return {
    async countUnread(call, project, since) {
      return (await newsSince(deps, call, Math.max(since, (await seen.get(call.account, '')) ?? 0), project)).arrived.length
    },
    async 'feed.unread'(_, call) {
      const since = (await seen.get(call.account, '')) ?? 0
      const { arrived, replied } = await newsSince(deps, call, since)
      return { posts: arrived.length, ...(replied.length > 0 && { replies: replied.length }), since }
    },
    async 'feed.mark-seen'(_, { account }) {
      await seen.put(account, '', context.clock.now())
      notifications.refresh(account, 'feed')
      return {}
    },
  }
}
