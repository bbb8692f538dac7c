/** A circle's library and the unread counts, beside their cost with a tenth of the posts. */
import { createTimeline } from '../../node-core/social/feed/timeline.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { circleOf, publicPost } from '../kit/social/feed.ts'
import { printFigures } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const { size, rounds } = readOptions({ size: 3000, seed: 1, rounds: 60 })
await using nodes = new AsyncDisposableStack()
const author = nodes.use(await socialNode({ handle: 'author' }))

/** Posts go straight to the member's store: `circle-share` measures their delivery. */
async function readsWith(count: number) {
  const node = nodes.use(await socialNode({ handle: 'member' }))
  const circle = await circleOf(author, `Circle of ${count}`, [node])
  const timeline = createTimeline(node.context, async () => {})
  for (let n = 0; n < count; n++) {
    const at = Date.now() - (count - n) * 1000
    const post = publicPost(author.did, `#topic${n % 20}`, {
      audience: 'circle',
      circle: { id: circle, name: 'Circle' },
      published: at,
    })
    post.content.model = 'gpt-5'
    post.content.units = Array.from({ length: 4 }, (_, turn) => ({
      role: turn % 2 ? 'assistant' : 'user',
      kind: 'prose',
      first: true,
      text: `Message ${turn} of a chat. `.repeat(50),
    }))
    await timeline.put(node.did, { post, at, arrived: at })
  }
  await node.node.idle()
  return {
    unread: () => node.call('feed.unread', {}),
    newest: () => node.call('feed.library', { circle }),
    likedWithTopics: () =>
      Promise.all([node.call('feed.library', { circle, order: 'likes' }), node.call('feed.topics', { circle })]),
  }
}

const sides = [await readsWith(size / 10), await readsWith(size)]
const rows = []
for (const read of ['unread', 'newest', 'likedWithTopics'] as const) {
  const times: number[][] = [[], []]
  for (let round = 0; round < rounds; round++)
    for (const [side, reads] of sides.entries()) {
      const before = process.threadCpuUsage()
      await reads[read]()
      const { user, system } = process.threadCpuUsage(before)
      times[side].push((user + system) / 1000)
    }
  const [small, large] = times.map(([, ...later]) => later.reduce((sum, ms) => sum + ms, 0) / later.length)
  rows.push({ read, small, large, firstCall: times.map(([first]) => first) })
}
const [{ small, large }] = rows.toSorted((a, b) => b.large / b.small - a.large / a.small)
printFigures({
  name: 'circle-library',
  size,
  unit: 'ms of CPU for the repeated read that grows most; the limit is the same with a tenth of the posts',
  ours: large,
  limit: small,
  target: '≤ 2×',
  ok: large <= 2 * small,
  details: { rows },
})
