/** The first page of a large feed against one a hundredth of its size. Both are read through the API, in turn. */
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { AUTHORS, authorOf, storePosts } from './kit/feed-posts.ts'
import { median, printFigures, rounded, say, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const { size, rounds } = readOptions({ size: 200_000, seed: 1, rounds: 200 })
const PAGE = 20
const smallSize = Math.max(Math.ceil(size / 100), AUTHORS * PAGE)

async function nodeWith(count: number): Promise<SocialNode> {
  say(`Storing ${count} posts…`)
  const node = await socialNode({ handle: 'reader' })
  await storePosts(node, count)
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
