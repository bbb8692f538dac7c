/** Fetches a profile's latest public posts into the cache. They notify nobody, and the feed lists them only after a follow. */
import { isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { takesPublic } from '../../contract/social/actor-kind.ts'
import { type StoredPost, storedPost } from '../../contract/social/post.ts'
import { isDid } from '../../network/delivery/index.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { unreachable } from '../people/index.ts'
import type { FeedDeps } from './deps.ts'
import { MAX_RECENT_POSTS, recentRequest } from './messages.ts'
import type { Posts } from './posts.ts'
import { lists } from './timeline.ts'

const FETCHES_PER_PERSON_AND_HOUR = 30
const MAX_RECHECKED = 5
const TIMEOUT_MS = 8000

interface Page {
  posts: StoredPost[]
  skipped: number
}

/** Returns a function that fetches. It gives the number of unreadable posts, or undefined if the person's server did not answer. */
export function createRecent(deps: FeedDeps, posts: Posts): (account: Did, person: string) => Promise<number | undefined> {
  const { delivery, fediverse, people, sharing, timeline } = deps
  const mayFetch = createRateLimiter(deps.context.clock, FETCHES_PER_PERSON_AND_HOUR)

  delivery.answer(recentRequest, async ({ account, from }) => {
    const ids: string[] = []
    for (const { id } of (await sharing.publicPosts(account, { limit: MAX_RECENT_POSTS })).items)
      if ((await sharing.authorize(account, id, from, 'view')).allowed) ids.push(id)
    return ids
  })

  /** A fetch makes the account a reader, to whom the author sends edits and the revocation. So each post is fetched once. */
  async function fromNode(account: Did, author: Did): Promise<Page> {
    const ids = await delivery
      .request(account, author, recentRequest, {}, AbortSignal.timeout(TIMEOUT_MS))
      .catch(async (error: unknown) => {
        const [origin] = (await delivery.contact(account, author))?.urls ?? []
        if (!origin) throw error
        return await fediverse.outboxIds(account, origin, author, MAX_RECENT_POSTS)
      })
    await removeDeleted(account, author, ids)
    const stored = await timeline.getMany(account, ids)
    const missing = ids.filter((_, n) => !stored[n])
    const fetched = await Promise.all(missing.map((id) => sharing.fetchPost(account, author, id).catch(unreachable)))
    return { posts: fetched.filter((post) => post !== undefined), skipped: 0 }
  }

  async function fromOutbox(account: Did, author: string): Promise<Page> {
    const page = await fediverse.outbox(account, author, MAX_RECENT_POSTS)
    await removeDeleted(
      account,
      author,
      page.posts.map(({ id }) => id),
    )
    return page
  }

  /** Only followers are sure to hear of a deletion, so posts that are no longer `listed` are checked at their origin. */
  async function removeDeleted(account: Did, author: string, listed: readonly string[]): Promise<void> {
    if (await people.isFollowing(account, author)) return
    const stored = await timeline.scan(account, lists.person(author), undefined, MAX_RECENT_POSTS)
    const absent = stored
      .flatMap(({ entry }) => entry?.post ?? [])
      .filter(({ id, audience }) => audience === 'public' && !listed.includes(id))
    const check = (post: StoredPost): Promise<unknown> =>
      (isDid(author) ? sharing.fetchPost(account, author, post.id) : fediverse.post(account, post.key)).catch((error: unknown) =>
        isVivimError(error, 'not-found') ? posts.remove(account, post) : unreachable(error),
      )
    await Promise.all(absent.slice(0, MAX_RECHECKED).map(check))
  }

  async function store(account: Did, post: StoredPost): Promise<void> {
    if (post.audience !== 'public') return
    // An outbox must not claim the post of another account on its host.
    if (!isDid(post.author) && ((await timeline.byUrl(account, post.key)) ?? post).author !== post.author) return
    const before = await deps.withPost(account, post.id, async () => {
      const entry = await timeline.get(account, post.id)
      if (!entry && !(await posts.isStale(account, post)))
        await timeline.put(account, { post, browsed: true, at: Math.min(post.published, deps.context.clock.now()) })
      return entry?.post
    })
    if (before && before.revision < post.revision) await posts.put(account, { ...before, ...post })
  }

  return async (account, person) => {
    await people.requireProfile(account)
    if (person === account || !takesPublic(person) || (await people.isBlocked(account, person)) || !mayFetch(account, person))
      return undefined
    const found = await (isDid(person) ? fromNode(account, person) : fromOutbox(account, person)).catch(unreachable)
    if (!found) return undefined
    const valid = found.posts.filter((post) => storedPost.safeParse(post).success)
    for (const post of valid) await store(account, post)
    // One of those writes may have trimmed the cache, which evicts old posts first. Stored again, they last until the next trim.
    for (const post of valid) await store(account, post)
    return found.skipped + found.posts.length - valid.length
  }
}
