/** The read model of a post: its counts, and what the account did with it. Kept in memory until a write changes it. */
import type { ConversationId, Did } from '../../contract/ids.ts'
import { createAccountCache } from '../../util/account-cache.ts'
import type { FeedDeps } from './deps.ts'
import { loggedResponses, postOfGroup, type ResponseCounts, unlessEmpty } from './responses.ts'
import { savedPosts } from './save.ts'

export interface PostStats extends ResponseCounts {
  /** The user may have deleted this copy since. */
  saved: ConversationId | undefined
}

/** About 4,000 posts. */
const CACHE_BYTES = 2_000_000

/** Returns a function that gives the stats of posts in order, with a fixed number of queries. */
export function createStats({ context, responses }: FeedDeps): (account: Did, ids: readonly string[]) => Promise<PostStats[]> {
  const cache = createAccountCache<PostStats>({ clock: context.clock, bytes: CACHE_BYTES, sizeOf: () => 150 })
  /** A deleted response does not name its post. */
  const outdate = (account: number, post: string | undefined): void =>
    post === undefined ? cache.clear(account) : cache.delete(account, post)

  context.onCommit((account, _, changed) => {
    if (!changed) cache.clear(account)
    for (const { collection, key, group } of changed ?? []) {
      if (collection === savedPosts.name) outdate(account, key)
      else if (collection === loggedResponses.name) outdate(account, group && postOfGroup(group))
    }
  })
  responses.onCached(outdate)

  async function load(account: Did, ids: readonly string[]): Promise<PostStats[]> {
    const records = context.records(account)
    const [counts, saved] = await Promise.all([
      responses.countsOf(account, ids),
      unlessEmpty(records.isEmpty(savedPosts), () => records.getMany(savedPosts, ids)),
    ])
    return counts.map((counted, n) => ({ ...counted, saved: saved[n] }))
  }
  return (account, ids) => cache.getMany(context.accountOf(account).id, ids, (missing) => load(account, missing))
}
