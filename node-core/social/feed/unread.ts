/** Finds the posts and replies that have arrived since the user last looked at the feed on this node, or at a circle on any device. */

import { z } from 'zod'
import { createCache } from '../../base/cache/index.ts'
import { defineCollection } from '../../base/records/index.ts'
import type { feed } from '../../contract/api/social/feed.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { closedPosts } from '../../contract/scope.ts'
import type { ProjectLink } from '../../contract/social/post.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'
import type { Notice } from '../notifications/index.ts'
import type { FeedDeps } from './deps.ts'
import { isClosed, isExpired, isOfProject } from './rules.ts'
import { lists } from './timeline.ts'
import type { Feed } from './types.ts'

const POSTS_COUNTED = 100

/** By circle: when the last post that the user has seen there arrived. */
const circleMarks = defineCollection({
  name: 'feed.circle-seen',
  source: 'none',
  subject: 'seen',
  schema: z.number(),
  merge: Math.max,
  repeated: 'preference',
})
/** Circles without a mark count from the time under this key, so that posts which were read before an upgrade stay read. */
const FIRST_MARK = 'circles'

const isOfReply = ({ kind, key }: Notice): boolean =>
  kind === 'guest-reply' || ((kind === 'reply' || kind === 'mention') && key !== undefined)
/** Whether a notification is about a single post. A circle's posts share one, which counts as read once all are seen. */
const isOfPost = (notice: Notice): boolean =>
  notice.kind === 'share' ? !notice.circle : (notice.kind === 'mention' || notice.kind === 'quote') && !isOfReply(notice)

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
  const { context, notifications, people, timeline } = deps
  const seen = createCache<number>(context, {
    name: 'feed.seen',
    source: 'none',
    subject: 'seen',
    time: (time) => time,
    limits: () => ({ items: 2, bytes: Infinity }),
  })
  /** When each post was seen individually. Once all of a circle's posts are seen, the circle's mark covers them. */
  const seenPosts = createCache<number>(context, {
    name: 'feed.posts-seen',
    source: 'none',
    subject: 'seen',
    time: (time) => time,
    limits: () => ({ items: 5 * POSTS_COUNTED, bytes: Infinity }),
  })
  const firstMark = async (account: Did): Promise<number> =>
    (await seen.get(account, FIRST_MARK)) ?? (await seen.get(account, '')) ?? 0

  /** Other people's posts in circles, whether their circle's mark covers them, and whether they were seen at all. */
  async function circlePosts(account: Did) {
    const now = context.clock.now()
    const posts = (await timeline.newestLogged(account, POSTS_COUNTED)).flatMap(({ post, arrived }, n) =>
      post.circle && arrived && arrived <= now && !isExpired(post, now)
        ? { post, arrived, circle: post.circle.id, isAtLimit: n === POSTS_COUNTED - 1 }
        : [],
    )
    const circles = [...new Set(posts.map(({ circle }) => circle))]
    const [marks, first] = await Promise.all([context.records(account).getMany(circleMarks, circles), firstMark(account)])
    const isMarked = ({ circle, arrived }: (typeof posts)[number]): boolean =>
      arrived <= (marks[circles.indexOf(circle)] ?? first)
    const unmarked = posts.flatMap((one) => (isMarked(one) ? [] : one.post.id))
    const times = unmarked.length > 0 ? await seenPosts.getMany(account, unmarked) : []
    const unseen = new Set(unmarked.filter((_, n) => times[n] === undefined))
    return posts.map((one) => ({ ...one, isMarked: isMarked(one), isSeen: !unseen.has(one.post.id) }))
  }

  async function markCircle(account: Did, circle: string): Promise<void> {
    if ((await timeline.count(account, lists.circle(circle))) === 0)
      throw new VivimError('not-found', 'You have no posts of such a circle.')
    await notifications.dismissPosts(account, circle)
    const arrivals = (await circlePosts(account)).flatMap((one) => (one.circle === circle && !one.isMarked ? one.arrived : []))
    if (arrivals.length === 0) return
    await context.records(account).update(async (batch) => {
      batch.put(circleMarks, circle, Math.max((await batch.get(circleMarks, circle)) ?? 0, ...arrivals))
    })
  }

  /** The posts that have arrived since the user last looked at the feed, and were not seen elsewhere. */
  async function unseenAmong(account: Did, arrived: readonly string[]): Promise<string[]> {
    const times = arrived.length > 0 ? await seenPosts.getMany(account, arrived) : []
    return arrived.filter((_, n) => times[n] === undefined)
  }

  async function markPosts(account: Did, ids: readonly string[], withReplies: boolean): Promise<void> {
    await notifications.markSeen(
      account,
      (notice) => ids.includes(notice.subject ?? '') && (isOfPost(notice) || (withReplies && isOfReply(notice))),
    )
    const since = (await seen.get(account, '')) ?? 0
    for (const id of await unseenAmong(account, ids)) {
      const entry = await timeline.findEntry(account, id)
      if (entry && !entry.post.circle && (entry.arrived ?? 0) > since) await seenPosts.put(account, id, context.clock.now())
    }
    const unseen = async () => (await circlePosts(account)).filter(({ isSeen }) => !isSeen)
    const shown = (await unseen()).filter(({ post }) => ids.includes(post.id))
    if (shown.length === 0) return
    for (const { post } of shown) await seenPosts.put(account, post.id, context.clock.now())
    const left = new Set((await unseen()).map(({ circle }) => circle))
    for (const circle of new Set(shown.map((one) => one.circle))) if (!left.has(circle)) await markCircle(account, circle)
  }

  async function markFeed(account: Did): Promise<void> {
    if ((await seen.get(account, FIRST_MARK)) === undefined) await seen.put(account, FIRST_MARK, await firstMark(account))
    await seen.put(account, '', context.clock.now())
    await notifications.markSharesSeen(account)
  }

  return {
    async countUnread(call, project, since) {
      return (await newsSince(deps, call, Math.max(since, (await seen.get(call.account, '')) ?? 0), project)).arrived.length
    },
    async 'feed.unread'(_, call) {
      const since = (await seen.get(call.account, '')) ?? 0
      const { arrived, replied } = await newsSince(deps, call, since)
      const [inCircles, closed] = await Promise.all([circlePosts(call.account), closedPosts(call.scope)])
      const unseen = inCircles.filter(({ post, isSeen }) => !isSeen && !isClosed(post, closed))
      const relationOf = await people.relations(
        call.account,
        unseen.map(({ post }) => post.author),
      )
      const byCircle = Map.groupBy(
        unseen.filter(({ post }) => !relationOf(post.author).hidden),
        ({ circle }) => circle,
      )
      const oldest = [...byCircle.values()].flatMap((posts) => posts.slice(-1)).filter(({ isAtLimit }) => !isAtLimit)
      const unreadNotices = replied.length > 0 ? await notifications.unreadSince(call.account, since) : []
      const replies = unreadNotices.filter((notice) => isOfReply(notice) && replied.includes(notice.subject ?? '')).length
      return {
        posts: (await unseenAmong(call.account, arrived)).filter(
          (id) => !inCircles.some(({ post, isSeen }) => isSeen && post.id === id),
        ).length,
        ...(replies > 0 && { replies }),
        ...(byCircle.size > 0 && { circles: Object.fromEntries([...byCircle].map(([circle, { length }]) => [circle, length])) }),
        ...(oldest.length > 0 && { oldest: Object.fromEntries(oldest.map(({ circle, post }) => [circle, post.id])) }),
        since,
      }
    },
    async 'feed.mark-seen'({ circle, posts, replies = false }, { account }) {
      if (posts) await markPosts(account, posts, replies)
      if (circle) await markCircle(account, circle)
      if (!posts && !circle) await markFeed(account)
      return {}
    },
  }
}
