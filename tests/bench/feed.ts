/** The first page of a large feed against one a hundredth of its size. Both are read through the API, in turn. */
import { createTimeline } from '../../node-core/features/feed/timeline.ts'
import { following } from '../../node-core/features/people/collections.ts'
import { profileMessage } from '../../node-core/features/people/index.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { publicPost, publish, receive } from '../kit/social/feed.ts'
import { median, printFigures, rounded, say, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const { size, rounds } = readOptions({ size: 200_000, seed: 1, rounds: 200 })
const AUTHORS = 20
const PAGE = 20
const BATCH = 1000
const smallSize = Math.max(Math.ceil(size / 100), AUTHORS * PAGE)
const authorOf = (node: SocialNode, n: number): string => `${node.url}/users/${n % AUTHORS}`

/** Posts go straight to the feed's store: the `federate-in` benchmark measures the inbox. */
async function nodeWith(count: number): Promise<SocialNode> {
  say(`Storing ${count} posts…`)
  const node = await socialNode({ handle: 'reader' })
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
  return node
}

await using small = await nodeWith(smallSize)
await using large = await nodeWith(size)

async function measure(filter: (node: SocialNode) => { tag?: string; person?: string }) {
  const times = { small: [] as number[], large: [] as number[] }
  for (let round = 0; round < rounds; round++)
    for (const [node, list] of [
      [small, times.small],
      [large, times.large],
    ] as const) {
      const { milliseconds, result } = await timed(() => node.call('feed.list', { ...filter(node), limit: PAGE }))
      if (result.items.length !== PAGE) throw new Error('The first page is not full.')
      list.push(milliseconds)
    }
  return { small: rounded(median(times.small)), large: rounded(median(times.large)) }
}

const pages = {
  home: await measure(() => ({})),
  tag: await measure(() => ({ tag: 'topic3' })),
  person: await measure((node) => ({ person: authorOf(node, 3) })),
}
printFigures({
  name: 'feed',
  size,
  ours: pages.home.large,
  limit: pages.home.small,
  unit: 'ms for the first page (median)',
  target: `at most 2× the time at ${smallSize} posts`,
  ok: Object.values(pages).every((page) => page.large <= 2 * page.small),
  details: pages,
})
