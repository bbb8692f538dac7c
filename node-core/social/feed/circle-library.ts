/** A circle's library, topics and pinned posts. All come from the posts that are stored here and that the caller may read. */
import type { FeedItem, feed } from '../../contract/api/social/feed.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Cursor, Did } from '../../contract/ids.ts'
import { madeKinds } from '../../contract/library/made.ts'
import type { Handlers } from '../../contract/method.ts'
import { closedPosts } from '../../contract/scope.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import { foldTag } from '../../contract/social/post-text.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'
import { asCard } from './cards.ts'
import type { CircleIndexes, IndexedPost } from './circle-index.ts'
import type { FeedDeps } from './deps.ts'
import { isClosed, isExpired } from './rules.ts'
import { lists } from './timeline.ts'
import type { Views } from './views.ts'

const MAX_FACETS = 200

/** The most frequent first. */
function tally(
  posts: readonly IndexedPost[],
  namesOf: (post: IndexedPost) => readonly string[],
): { name: string; count: number }[] {
  const counts = new Map<string, number>()
  for (const post of posts) for (const name of namesOf(post)) counts.set(name, (counts.get(name) ?? 0) + 1)
  return [...counts]
    .sort((a, b) => b[1] - a[1])
    .slice(0, MAX_FACETS)
    .map(([name, count]) => ({ name, count }))
}

export function createCircleLibrary(deps: FeedDeps, views: Views, indexes: CircleIndexes) {
  const { context, circles, people, timeline } = deps
  const cards = async (account: Did, posts: readonly { id: string }[]): Promise<FeedItem[]> =>
    (
      await views.listed(
        account,
        posts.map(({ id }) => id),
      )
    ).map(asCard)

  async function requireCircle(account: Did, circle: string): Promise<void> {
    if (!(await circles.roster(account, circle))) throw new VivimError('not-found', 'You are in no such circle.')
  }

  async function open({ account, scope }: ScopedCall, circle: string) {
    const index = await indexes.of(account, circle)
    const [closed, relationOf] = await Promise.all([closedPosts(scope), people.relations(account, index.authors)])
    const hidden = new Set(index.authors.filter((author) => relationOf(author).hidden))
    const now = context.clock.now()
    const isVisible = ({ id, author, expires, quoted }: IndexedPost): boolean =>
      expires > now && !hidden.has(author) && !closed.has(id) && !closed.has(quoted)
    return { index, isVisible }
  }

  /** A post to several of the reader's circles is stored under only one, which need not be the one that pinned it. */
  const livePins = async (account: Did, ids: readonly string[]): Promise<StoredPost[]> =>
    (await timeline.getMany(account, ids)).flatMap((entry) =>
      entry?.post.circle && !isExpired(entry.post, context.clock.now()) ? entry.post : [],
    )

  const handlers: Pick<Handlers<typeof feed>, 'feed.circle' | 'feed.library' | 'feed.topics'> = {
    async 'feed.circle'({ circle }, { account, scope }) {
      await requireCircle(account, circle)
      const [pins, closed, total] = await Promise.all([
        circles.pins(account),
        closedPosts(scope),
        circles.awaitedPosts(account, circle),
      ])
      const pinned = (await livePins(account, pins.get(circle) ?? [])).filter((post) => !isClosed(post, closed))
      const held = total && closed.size === 0 ? await timeline.count(account, lists.circle(circle)) : total
      return { pinned: await cards(account, pinned), arriving: held < total ? { held, total } : null }
    },
    async 'feed.library'({ circle, tag, person, assistant, made, posts, order, cursor, limit }, call) {
      const { account } = call
      await requireCircle(account, circle)
      // The first page does not wait for the index.
      if (!tag && !person && !assistant && !made && !posts && order !== 'likes')
        return await views.list(account, {
          circle,
          cursor,
          limit,
          cards: true,
          library: true,
          closed: await closedPosts(call.scope),
        })
      if (cursor && !/^\d{1,9}$/.test(cursor)) throw new VivimError('bad-request', 'The cursor is not valid.')
      const { index, isVisible } = await open(call, circle)
      const [topic, named] = [tag && foldTag(tag), posts && new Set(posts)]
      const matches = (post: IndexedPost): boolean =>
        (named ? named.has(post.id) : post.isInLibrary) &&
        (!topic || post.tags.includes(topic)) &&
        (!person || post.author === person) &&
        (!assistant || post.assistant === assistant) &&
        (!made || post.made.includes(made)) &&
        isVisible(post)
      const ordered =
        named && order !== 'newest' ? [...named].flatMap((id) => index.byId.get(id) ?? []) : index[order ?? 'newest']
      // Among equally liked hits, the better match stays first.
      if (named && order === 'likes') ordered.sort((a, b) => b.likes - a.likes)
      const start = Number(cursor ?? 0)
      const found = ordered
        .values()
        .filter(matches)
        .drop(start)
        .take(limit + 1)
        .toArray()
      return {
        items: await cards(account, found.slice(0, limit)),
        next: found.length > limit ? (String(start + limit) as Cursor) : null,
      }
    },
    async 'feed.topics'({ circle }, call) {
      await requireCircle(call.account, circle)
      const { index, isVisible } = await open(call, circle)
      const posts = index.newest.filter((post) => post.isInLibrary && isVisible(post))
      const authors = tally(posts, ({ author }) => [author])
      const personOf = await people.persons(
        call.account,
        authors.map(({ name }) => name),
      )
      return {
        total: posts.length,
        topics: tally(posts, ({ tags }) => tags),
        assistants: tally(posts, ({ assistant }) => (assistant ? [assistant] : [])),
        made: madeKinds
          .map((name) => ({ name, count: posts.filter(({ made }) => made.includes(name)).length }))
          .filter(({ count }) => count > 0),
        people: authors.map(({ name, count }) => ({ person: personOf(name), count })),
      }
    },
  }

  return {
    handlers,
    close: indexes.close,
    /** Also drops the pins whose posts are gone. */
    async pin(account: Did, post: StoredPost, isPinned: boolean, circle = post.circle?.id): Promise<void> {
      if (!circle || (isPinned && circle !== post.circle?.id))
        throw new VivimError('not-found', 'That post is not in the circle.')
      await circles.changePins(account, circle, async (before) => {
        const ids = (await livePins(account, before)).map(({ id }) => id)
        if (!isPinned) return ids.filter((id) => id !== post.id)
        return ids.includes(post.id) ? ids : [post.id, ...ids]
      })
    },
  }
}
