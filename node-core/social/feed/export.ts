/** Chooses and reads the posts of an export. An export is a copy, so it obeys the author's "save" permission and uses up no view. */
import type { LeftOut } from '../../contract/api/social/post-exports.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { closedPosts } from '../../contract/scope.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import { unreachable } from '../people/index.ts'
import type { CircleIndexes, IndexedPost } from './circle-index.ts'
import type { FeedDeps } from './deps.ts'
import type { PostExports, PostWithFiles } from './export-types.ts'
import type { Posts } from './posts.ts'
import { loggedResponses } from './responses.ts'
import { isClosed } from './rules.ts'
import { lists, loggedPosts, type TimelineEntry } from './timeline.ts'
import type { Views } from './views.ts'

const PAGE = 200

export function createPostExports(
  { context: { clock, records }, sharing, people, timeline }: FeedDeps,
  views: Views,
  posts: Pick<Posts, 'require'>,
  indexes: CircleIndexes,
  /** Asks the author for missing replies, as opening the thread does. A late member has none until then. */
  refreshThread: (account: Did, post: StoredPost) => Promise<void>,
): PostExports {
  function exclusionBy(
    account: Did,
    post: Pick<IndexedPost, 'author' | 'expires' | 'isLimited' | 'maySave'>,
    isBlocked: boolean,
  ): keyof LeftOut | undefined {
    if (post.author === account) return undefined
    if (isBlocked) return 'blocked'
    if (post.expires <= clock.now()) return 'expired'
    if (post.isLimited) return 'limited'
    return post.maySave ? undefined : 'forbidden'
  }

  async function exclusionOf(account: Did, post: StoredPost): Promise<keyof LeftOut | undefined> {
    const { author, expires = Infinity, limited, permissions } = post
    const facts = { author, expires, isLimited: Boolean(limited), maySave: permissions.save }
    return exclusionBy(account, facts, await people.isBlocked(account, author))
  }

  async function read(account: Did, entry: TimelineEntry): Promise<PostWithFiles> {
    const { post } = entry
    const isExcerpt = Boolean(post.truncated || post.limited)
    const needsPackage = isExcerpt || post.content.attachments.length > 0
    const whole = needsPackage ? await sharing.open(account, post).catch(unreachable) : undefined
    const { text: _, ...item } = await views.item(account, entry)
    // Only the view knows whether the quote may still be shown.
    const content = { ...(whole ?? item).content, quote: item.content.quote }
    const thread = await views.replies(account, post.id)
    return { post: { ...item, content, truncated: needsPackage && !whole, thread }, files: whole?.files ?? [] }
  }

  async function* entriesOf(account: Did, circle: string | undefined): AsyncGenerator<TimelineEntry> {
    let cursor: string | undefined
    do {
      if (circle === undefined) {
        const { items, next } = await records(account).list(loggedPosts, { cursor })
        yield* items.map(({ value }) => value)
        cursor = next ?? undefined
      } else {
        const rows = await timeline.scan(account, lists.circle(circle), cursor, PAGE)
        yield* rows.flatMap(({ entry }) => entry ?? [])
        cursor = rows.at(-1)?.next ?? undefined
      }
    } while (cursor)
  }

  return {
    async one({ account, scope }, id) {
      const stored = await timeline.find(account, id)
      if (!stored || isClosed(stored, await closedPosts(scope))) throw new VivimError('not-found', 'There is no such post.')
      await refreshThread(account, (await posts.require(account, id, 'save')).post)
      // The author of a reshared post may have forbidden saving since.
      const entry = await posts.require(account, id, 'save')
      if (await exclusionOf(account, entry.post)) throw new VivimError('forbidden', 'A post with a view limit cannot be saved.')
      return (await read(account, entry)).post
    },
    async *list({ account, scope }, circle) {
      for await (const entry of entriesOf(account, circle)) {
        if (isClosed(entry.post, await closedPosts(scope))) continue
        const leftOut = await exclusionOf(account, entry.post)
        const readPost = async (): Promise<PostWithFiles> => {
          if (circle !== undefined) await refreshThread(account, entry.post)
          return await read(account, entry)
        }
        yield leftOut ? { leftOut } : { read: readPost }
      }
    },
    async exclusions({ account, scope }, circle) {
      const [{ newest, authors }, closed] = await Promise.all([indexes.of(account, circle), closedPosts(scope)])
      const blocked = new Set<string>()
      for (const author of authors) if (await people.isBlocked(account, author)) blocked.add(author)
      return newest
        .filter(({ id, quoted }) => !closed.has(id) && !closed.has(quoted))
        .map((post) => exclusionBy(account, post, blocked.has(post.author)))
    },
    async responses({ account, scope }) {
      const closed = await closedPosts(scope)
      const own: object[] = []
      let cursor: string | undefined
      do {
        const { items, next } = await records(account).list(loggedResponses, { cursor, limit: PAGE })
        for (const { kind, author, post, revision, body } of items.map(({ value }) => value))
          if (author === account && kind !== 'removed' && kind !== 'outcome' && !closed.has(post.id))
            own.push({ kind, post, time: revision, text: body?.text })
        cursor = next ?? undefined
      } while (cursor)
      return own
    },
  }
}
