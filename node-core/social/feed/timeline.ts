/** Stores posts in two tiers: own and accepted private posts as records, and all others in the cache. */

import { z } from 'zod'
import { storeIfRoom } from '../../base/allowance.ts'
import { createSharedCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import {
  byField,
  type Collection,
  defineCollection,
  type Entry,
  highest,
  lastWriter,
  type RecordBatch,
  whenDeletionIsRepeated,
} from '../../base/records/index.ts'
import { time } from '../../contract/api/fields.ts'
import { defaultRetention, type Retention, retention } from '../../contract/api/social/feed.ts'
import { DAY } from '../../contract/durations.ts'
import type { Cursor, Did } from '../../contract/ids.ts'
import { postExtent, type StoredPost, storedPost } from '../../contract/social/post.ts'
import { isDid } from '../../network/delivery/index.ts'
import type { People } from '../people/index.ts'
import { shares } from '../sharing/index.ts'
import { createDecrypted } from './decrypted.ts'
import { mergePages, type PageSource } from './merge-pages.ts'
import { isExpired, tagsOf } from './rules.ts'

const entry = z.object({
  post: storedPost,
  /** The position in the feed: the time of publication, or of the reshare that brought the post here. */
  at: time,
  /** When someone else's post came from its author. By mail, that can be days after `at`. */
  arrived: time.optional(),
  /** Fetched to fill a profile, so it is never suggested elsewhere. */
  browsed: z.boolean().optional(),
  /** People who reshared the post to this account. */
  via: z.array(z.string()).optional(),
  /** How far the post was read, while it has new turns. */
  read: postExtent.optional(),
})
export type TimelineEntry = z.output<typeof entry>

export const loggedPosts: Collection<TimelineEntry> = defineCollection<TimelineEntry>({
  name: 'feed.post',
  source: 'post',
  subject: { post: 'key', timeline: 'any' },
  schema: entry,
  sort: ({ at }) => at,
  merge: highest(({ post }) => post.revision),
  deletionWins: true,
  async repeated(batch, id, later) {
    // An own post follows its share, whose audience a merge never widens.
    const restored = (await batch.get(shares, id)) ? undefined : await batch.get(loggedPosts, id)
    if (restored && restored.post.revision < later.post.revision) {
      await erase(batch, id)
      write(batch.put, later)
    }
    return undefined
  },
})
/** The posts whose removal from their circle waits for its owner. They are kept apart, so that nothing that reads the feed finds them. */
export const hiddenPosts = defineCollection({
  name: 'feed.hidden-post',
  source: 'post',
  subject: { post: 'key' },
  schema: entry,
  merge: highest(({ post }) => post.revision),
  deletionWins: true,
})
/** A record has only one group, so each list that contains a post gets a small record of its own. */
const listings = defineCollection({
  name: 'feed.listing',
  source: 'none',
  subject: 'timeline',
  schema: z.object({ list: z.string(), id: z.string(), at: time }),
  group: ({ list }) => list,
  sort: ({ at }) => at,
  merge: lastWriter,
  repeated: 'bookkeeping',
})
const settings = defineCollection({
  name: 'feed.retention',
  source: 'none',
  subject: 'account',
  schema: retention,
  merge: byField<Retention>(),
  repeated: 'preference',
})

export const lists = {
  person: (id: string) => `person ${id}`,
  circle: (id: string) => `circle ${id}`,
  direct: (author: string) => `direct ${author}`,
  tag: (tag: string) => `tag ${tag}`,
  url: (url: string) => `url ${url}`,
  expiring: 'expiring',
}
export const listsOf = (post: StoredPost): string[] => [
  lists.person(post.author),
  ...tagsOf(post).map(lists.tag),
  ...(post.circle ? [lists.circle(post.circle.id)] : []),
  ...(post.audience === 'direct' && !post.followersOnly ? [lists.direct(post.author)] : []),
  ...(isDid(post.author) ? [] : [lists.url(post.key)]),
  ...(post.expires === undefined ? [] : [lists.expiring]),
]

async function erase(batch: Pick<RecordBatch, 'get' | 'delete'>, id: string): Promise<void> {
  const stored = await batch.get(loggedPosts, id)
  for (const list of stored ? listsOf(stored.post) : []) batch.delete(listings, `${id} ${list}`)
  batch.delete(loggedPosts, id)
}

function write(put: RecordBatch['put'], added: TimelineEntry): void {
  const { post, at } = added
  put(loggedPosts, post.id, added)
  for (const list of listsOf(post)) put(listings, `${post.id} ${list}`, { list, id: post.id, at })
}
whenDeletionIsRepeated(loggedPosts, erase)

export const belongsInLog = (account: Did, { author, audience }: StoredPost): boolean =>
  author === account || (audience !== 'public' && isDid(author))

/** A cached post, a logged one, or a listing that names a logged one. */
type Scanned = TimelineEntry | Entry<TimelineEntry | { id: string }>

export type Timeline = ReturnType<typeof createTimeline>

export function createTimeline(
  context: ContextWith<'clock' | 'onCommit' | 'records' | 'sharedRows' | 'storage'>,
  keepProfile: People['keep'],
) {
  const { records } = context
  const decrypted = createDecrypted<Scanned>(context)
  const retentionOf = async (account: Did) => (await records(account).get(settings, 'self')) ?? defaultRetention
  const cache = createSharedCache<TimelineEntry>(context, {
    name: 'feed.post',
    source: 'post',
    subject: { post: 'key', timeline: 'any' },
    keyOf: ({ post }) => post.id,
    time: ({ at }) => at,
    groups: ({ post }) => listsOf(post),
    async limits(account) {
      const { days, posts: items, megabytes } = await retentionOf(account)
      return { items, bytes: megabytes * 1_000_000, age: days * DAY }
    },
  })

  const removeLogged = (account: Did, id: string): Promise<void> => records(account).update((batch) => erase(batch, id))
  /** A private post is in the cache if the log had no room for it. */
  async function remove(account: Did, post: StoredPost): Promise<void> {
    if (belongsInLog(account, post)) await removeLogged(account, post.id)
    if (post.author !== account) await cache.delete(account, post.id)
    decrypted.forget(account)
  }

  /** The next `size` posts of the whole timeline or of one list. `entry` is undefined for one that cannot be read. */
  async function scan(
    account: Did,
    group: string | undefined,
    from: string | undefined,
    size: number,
  ): Promise<{ entry: TimelineEntry | undefined; next: Cursor | null }[]> {
    const sources: PageSource<Scanned>[] = [
      (cursor, limit) =>
        records(account).scan<TimelineEntry | { id: string }>(group === undefined ? loggedPosts : listings, {
          group,
          cursor,
          limit,
        }),
      (cursor, limit) => cache.scan(account, { group, cursor, limit }),
    ]
    const rows = await mergePages(sources, from, size)
    const opened = await decrypted.open(
      account,
      rows.map(({ row }) => row),
    )
    const found = opened.map((value) => (value && 'key' in value ? value.value : value))
    const ids = found.flatMap((one) => (one && 'id' in one ? one.id : []))
    const listed = await records(account).getMany(loggedPosts, ids)
    return rows.map(({ next }, n) => {
      const one = found[n]
      return { entry: one && 'id' in one ? listed[ids.indexOf(one.id)] : one, next }
    })
  }

  const get = async (account: Did, id: string) => (await records(account).get(loggedPosts, id)) ?? (await cache.get(account, id))
  async function findEntry(account: Did, id: string): Promise<TimelineEntry | undefined> {
    const found = await get(account, id)
    return found && !isExpired(found.post, context.clock.now()) ? found : undefined
  }

  return {
    get,
    /** Like `get`, without expired posts. */
    findEntry,
    find: async (account: Did, id: string) => (await findEntry(account, id))?.post,
    isHidden: async (account: Did, id: string) => (await records(account).get(hiddenPosts, id)) !== undefined,
    remove,
    scan,
    /** The newest private and own posts, however many public ones came after them. */
    async newestLogged(account: Did, limit: number): Promise<TimelineEntry[]> {
      const rows = await mergePages<Scanned>(
        [(cursor) => records(account).scan(loggedPosts, { cursor, limit })],
        undefined,
        limit,
      )
      const opened = await decrypted.open(
        account,
        rows.map(({ row }) => row),
      )
      return opened.flatMap((one) => (one && 'key' in one && 'post' in one.value ? one.value : []))
    },
    byUrl: async (account: Did, url: string) => (await cache.list(account, { group: lists.url(url), limit: 1 })).items[0]?.post,
    async getMany(account: Did, ids: readonly string[]): Promise<(TimelineEntry | undefined)[]> {
      const [logged, cached] = await Promise.all([records(account).getMany(loggedPosts, ids), cache.getMany(account, ids)])
      return logged.map((found, n) => found ?? cached[n])
    },
    /** Calls `listener` after a change outside the log. */
    onCached: (listener: (account: number, post?: string) => void): void => cache.onChange(listener),
    forgetAuthor: (account: Did, author: string) => cache.deleteGroup(account, lists.person(author)),
    trim: cache.trim,
    /** Stores an own post that is new. */
    add: (batch: RecordBatch, post: StoredPost): void => write(batch.add, { post, at: post.published }),
    /** `before` is the stored revision, which may be in the other tier. */
    async put(account: Did, added: TimelineEntry, before?: TimelineEntry): Promise<void> {
      const { post } = added
      const log = (): Promise<void> =>
        records(account).update(
          async (batch) => {
            await erase(batch, post.id)
            write(batch.put, added)
            await keepProfile(batch, account, post.author)
          },
          { subject: post.id },
        )
      if (post.author === account) return await log()
      if (belongsInLog(account, post) && (await storeIfRoom(log))) return before && (await cache.delete(account, post.id))
      await cache.put(account, post.id, added)
      if (before && belongsInLog(account, before.post)) await removeLogged(account, post.id)
    },
    /** Lists a stored post under the tags that it has now, instead of `earlierTags`. */
    async listAgain(account: Did, id: string, earlierTags: readonly string[]): Promise<void> {
      const cached = await cache.get(account, id)
      if (cached) return await cache.put(account, id, cached)
      await records(account).update(async (batch) => {
        const logged = await batch.get(loggedPosts, id)
        if (!logged) return
        const current = listsOf(logged.post)
        for (const list of earlierTags.map(lists.tag)) if (!current.includes(list)) batch.delete(listings, `${id} ${list}`)
        for (const list of current) batch.put(listings, `${id} ${list}`, { list, id, at: logged.at })
      })
    },
    count: async (account: Did, group: string): Promise<number> =>
      (await records(account).count(listings, group)) + (await cache.count(account, { group })),
    retention: async (account: Did) => ({ ...(await retentionOf(account)), stored: await cache.count(account) }),
    async setRetention(account: Did, change: { [Field in keyof Retention]?: number | undefined }): Promise<void> {
      await records(account).update(async (batch) => {
        const current = await retentionOf(account)
        const { days = current.days, posts = current.posts, megabytes = current.megabytes } = change
        batch.put(settings, 'self', { days, posts, megabytes })
      })
      await cache.trim(account)
    },
  }
}
