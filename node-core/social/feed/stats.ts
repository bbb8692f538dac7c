/** The read model of a post: its counts, and what the account did with it. Kept in memory until a write changes it. */
import type { FeedItem } from '../../contract/api/social/feed.ts'
import type { ConversationId, Cursor, Did } from '../../contract/ids.ts'
import { createAccountCache } from '../../util/account-cache.ts'
import type { FeedDeps } from './deps.ts'
import type { ReplyBody } from './messages.ts'
import { isNamedBy } from './outcome.ts'
import { loggedResponses, outcomeId, postOfGroup, type ResponseCounts, type StoredReply, unlessEmpty } from './responses.ts'
import { savedPosts } from './save.ts'
import { cursorsOf, lastNotableOf } from './thread-pages.ts'

type Excerpt = Omit<NonNullable<FeedItem['lastReply']>, 'author'> & { author: string }

export interface PostStats extends ResponseCounts {
  /** The user may have deleted this copy since. */
  saved: ConversationId | undefined
  /** How many replies each person wrote, because those of muted and blocked people do not count. */
  repliers: ReadonlyMap<string, number>
  /** The last few replies, newest first, because the writer of the latest may be muted. */
  latest: Excerpt[]
  /** The order of the replies, so that a page of the thread decrypts only its own. */
  cursors: readonly Cursor[]
  lastNotable: Cursor | undefined
  /** The signed reply that the post's pin names. The fields in `body` decide whether the post's current audience may see the reply. */
  outcome: (Excerpt & { body: Pick<ReplyBody, 'public' | 'parent'> }) | undefined
}

const LATEST_REPLIES = 3
const REPLY_EXCERPT = 300
/** About 4,000 posts without replies. */
const CACHE_BYTES = 2_000_000

/** Returns a function that gives the stats of posts in order. Only posts with replies take queries of their own. */
export function createStats({ context, responses }: FeedDeps): (account: Did, ids: readonly string[]) => Promise<PostStats[]> {
  const cache = createAccountCache<PostStats>({
    clock: context.clock,
    bytes: CACHE_BYTES,
    sizeOf: ({ latest, outcome, repliers, cursors }) =>
      150 + 70 * cursors.length + 700 * (latest.length + (outcome ? 1 : 0)) + 100 * repliers.size,
  })
  /** A deleted response does not name its post. */
  const outdate = (account: number, post: string | undefined): void =>
    post === undefined ? cache.clear(account) : cache.delete(account, post)

  context.onCommit((account, _contentOnly, changed, _midImport, libraryOnly) => {
    if (!changed && !libraryOnly) cache.clear(account)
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
    const threads = await Promise.all(ids.map((id, n) => (counts[n]?.replies ? responses.replies(account, id) : [])))
    const excerptOf = ({ id, author, body: { text, warning, published } }: StoredReply): Excerpt => ({
      id,
      author,
      text: text.slice(0, REPLY_EXCERPT).toWellFormed(),
      warning: warning?.slice(0, REPLY_EXCERPT).toWellFormed(),
      published,
    })
    const answered = ids.filter((_, n) => counts[n]?.replies)
    const pins = new Map((await responses.getMany(account, answered.map(outcomeId))).map((pin) => [pin?.post.id, pin]))
    const outcomes = ids.map((id, n) => {
      const reply = threads[n]?.find((one) => one.proof && isNamedBy(pins.get(id), one))
      return reply && { ...excerptOf(reply), body: { public: reply.body.public, parent: reply.body.parent } }
    })
    return counts.map((counted, n) => ({
      ...counted,
      outcome: outcomes[n],
      cursors: cursorsOf(threads[n] ?? []),
      lastNotable: lastNotableOf(threads[n] ?? [], outcomes[n]?.id),
      saved: saved[n],
      repliers: new Map([...Map.groupBy(threads[n] ?? [], ({ author }) => author)].map(([who, own]) => [who, own.length])),
      latest: (threads[n] ?? []).slice(-LATEST_REPLIES).reverse().map(excerptOf),
    }))
  }
  return (account, ids) => cache.getMany(context.accountOf(account).id, ids, (missing) => load(account, missing))
}
