/** Measures and removes the private posts of other people. No retention limit applies to them. */

import { setImmediate } from 'node:timers/promises'
import type { feed, ReceivedPosts } from '../../contract/api/social/feed.ts'
import { VivimError } from '../../contract/errors.ts'
import type { BlobId, Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import { keptPackages } from '../sharing/index.ts'
import type { FeedDeps } from './deps.ts'
import { countPosts } from './post-counts.ts'
import type { Posts } from './posts.ts'
import { loggedPosts } from './timeline.ts'

interface PostSize extends Pick<ReceivedPosts, 'circle' | 'bytes'> {
  blob: BlobId | undefined
  /** Set once the package has arrived. A package is kept as long as its post, so this size stays valid. */
  packageBytes?: number | undefined
}

const POSTS_PER_STEP = 50

const sizeOf = (account: Did, post: StoredPost): PostSize | null =>
  post.author === account
    ? null
    : { circle: post.circle ?? null, bytes: Buffer.byteLength(JSON.stringify(post)), blob: post.package?.blob }

export function receivedHandlers(
  deps: FeedDeps,
  posts: Posts,
): Pick<Handlers<typeof feed>, 'feed.count-posts' | 'feed.storage' | 'feed.remove-copies'> {
  const { records, blobs } = deps.context
  /** Newest first. */
  async function* received(account: Did, signal: AbortSignal): AsyncGenerator<StoredPost> {
    let cursor: string | undefined
    do {
      await setImmediate(undefined, { signal })
      const { items, next } = await records(account).list(loggedPosts, { cursor, limit: POSTS_PER_STEP })
      for (const { value } of items) if (value.post.author !== account) yield value.post
      cursor = next ?? undefined
    } while (cursor)
  }

  return {
    'feed.count-posts': countPosts(deps),
    async 'feed.storage'(_, { account, signal }) {
      const byCircle = new Map<string | undefined, ReceivedPosts>()
      const kept = new Set(await records(account).derived(keptPackages, 'blobs', ({ value }) => value))
      for (const post of await records(account).derived(loggedPosts, 'sizes', ({ value }) => sizeOf(account, value.post))) {
        signal.throwIfAborted()
        if (post.blob && kept.has(post.blob)) post.packageBytes ??= await blobs.size(account, post.blob)
        const sum = byCircle.getOrInsert(post.circle?.id, { circle: post.circle, posts: 0, bytes: 0 })
        sum.posts++
        sum.bytes += post.bytes + (post.packageBytes ?? 0)
      }
      return { items: [...byCircle.values()].sort((a, b) => b.bytes - a.bytes), next: null }
    },
    async 'feed.remove-copies'({ circle, before = Infinity }, { account, signal }) {
      let [found, removed] = [0, 0]
      for await (const post of received(account, signal)) {
        if ((post.circle?.id ?? null) !== circle) continue
        found++
        if ((post.updated ?? post.published) < before && (await posts.removeCopy(account, post.id))) removed++
      }
      if (found === 0) throw new VivimError('not-found', 'You hold no such posts.')
      return { removed }
    },
  }
}
