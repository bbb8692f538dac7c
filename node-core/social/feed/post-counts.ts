/** Counts what a block, a removal or leaving a circle would take away, for the dialogs that ask first. */
import { type feed, MAX_COUNTED_POSTS } from '../../contract/api/social/feed.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handler, Output } from '../../contract/method.ts'
import { closedPosts } from '../../contract/scope.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import type { FeedDeps } from './deps.ts'
import { isClosed, isExpired } from './rules.ts'
import { lists } from './timeline.ts'

type CountPosts = (typeof feed)['feed.count-posts']

export function countPosts({ context, circles, responses, sharing, timeline }: FeedDeps): Handler<CountPosts> {
  async function canRead(account: Did, post: StoredPost, who: string): Promise<boolean> {
    if (who === account) return true
    if (post.author === account) return (await sharing.authorize(account, post.id, who, 'view')).allowed
    // Only its author knows the readers of a post that is not for the whole circle.
    const readers = await sharing.fellowReaders(account, post)
    return readers.size === 0 || readers.has(who)
  }

  return async ({ person, circle }, { account, scope }) => {
    if (circle && !(await circles.roster(account, circle))) throw new VivimError('not-found', 'You are in no such circle.')
    const who = person ?? account
    const list = circle ? lists.circle(circle) : lists.person(account)
    const closed = await closedPosts(scope)
    const written: string[] = []
    let readable = 0
    async function counted(hasOlder: boolean): Promise<Output<CountPosts>> {
      const replies = await responses.replyCounts(account, written)
      return { readable, written: written.length, replies: replies.reduce((sum, count) => sum + count, 0), hasOlder }
    }
    let cursor: string | undefined
    let seen = 0
    do {
      const rows = await timeline.scan(account, list, cursor, MAX_COUNTED_POSTS + 1)
      for (const post of rows.flatMap(({ entry }) => entry?.post ?? [])) {
        // A post that is closed to the caller must not affect the answer, so it does not use up the limit.
        if (isClosed(post, closed) || isExpired(post, context.clock.now())) continue
        if (++seen > MAX_COUNTED_POSTS) return await counted(true)
        if (post.audience === 'public') continue
        if (post.author === who) written.push(post.id)
        else if (await canRead(account, post, who)) readable++
      }
      cursor = rows.at(-1)?.next ?? undefined
    } while (cursor)
    return await counted(false)
  }
}
