/** Fills a feed with posts from followed people. */
import { createTimeline } from '../../../node-core/social/feed/timeline.ts'
import { following } from '../../../node-core/social/people/collections.ts'
import { profileMessage } from '../../../node-core/social/people/index.ts'
import type { SocialNode } from '../../kit/nodes/social-node.ts'
import { publicPost, publish, receive } from '../../kit/social/feed.ts'

export const AUTHORS = 20
const BATCH = 1000
export const authorOf = (node: SocialNode, n: number): string => `${node.url}/users/${n % AUTHORS}`

/** Posts go straight to the feed's store: the `federate-in` benchmark measures the inbox. */
export async function storePosts(node: SocialNode, count: number): Promise<void> {
  await node.call('retention.set', { posts: 10_000_000, megabytes: 100_000, days: 36_500 })
  for (let n = 0; n < AUTHORS; n++) {
    await node.context
      .records(node.did)
      .update((batch) => batch.put(following, authorOf(node, n), { state: 'accepted', follow: '' }))
    await receive(node, authorOf(node, n), profileMessage, { handle: `author${n}`, name: '', bio: '', updated: 1 })
  }
  const timeline = createTimeline(node.context, async () => {})
  const first = Date.now() - count * 1000
  const store = (n: number): Promise<void> => {
    const post = publicPost(authorOf(node, n), `${`Post ${n}. `.repeat(20)}#topic${n % 7}`, { published: first + n * 1000 })
    return timeline.put(node.did, { post, at: post.published })
  }
  for (let done = 0; done < count; done += BATCH)
    await Promise.all(Array.from({ length: Math.min(BATCH, count - done) }, (_, n) => store(done + n)))
  // Own posts make the first page merge the log with the cache.
  for (let n = 0; n < 5; n++) await publish(node, `Own post ${n}`)
  if ((await node.call('retention.get', {})).stored !== count) throw new Error('Some posts were not stored.')
}
