/**
 * CPU time of public posts from 16 callers, in an account with ten times the posts, the circles or the followers. Every
 * follower gets an envelope, so that figure is per delivery. `--size` is the smaller number of posts.
 * Use about 15 rounds: in the first few, V8's background threads are still busy with the posts that were added.
 */
import { followers } from '../../node-core/social/people/collections.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { stranger } from '../kit/social/strangers.ts'
import { median, printFigures, rounded, say } from './kit/figures.ts'
import { circleWith } from './kit/large-circle.ts'
import { readOptions } from './kit/options.ts'

const TARGET = 1.2
const CALLERS = 16
const GROWTH = 10
// V8's background threads stay busy for about five rounds after the bulk of posts, so the median needs many more.
const { size, rounds } = readOptions({ size: 1000, seed: 1, rounds: 15 })
const counts = { posts: 160, circles: 10, followers: 20 }

await using node = await socialNode({ handle: 'writer' })
node.delivery.addTransport({ name: 'discard', reaches: () => true, send: async () => undefined })
const meet = (count: number) =>
  Promise.all(Array.from({ length: count }, () => node.delivery.learn(node.did, stranger().card.bytes)))

async function post(count: number): Promise<void> {
  const numbers = Array(count).keys()
  async function caller(): Promise<void> {
    for (const n of numbers)
      await node.call('shares.create', {
        comment: `Post ${n}. ${'Ask the model for its sources, then read them. '.repeat(6)}`,
        policy: { public: true },
      })
  }
  await Promise.all(Array.from({ length: CALLERS }, caller))
  await settled(node)
}

/** The median CPU microseconds per post, including background work. */
async function measure(count: number): Promise<number> {
  const costs: number[] = []
  for (let round = 0; round < rounds; round++) {
    const before = process.cpuUsage()
    await post(count)
    const { user, system } = process.cpuUsage(before)
    costs.push((user + system) / count)
  }
  return median(costs)
}

/** `add` grows the account by a number of things, and `cost` is told their total. */
async function compare(
  name: string,
  few: number,
  add: (count: number) => Promise<unknown>,
  cost: (total: number) => Promise<number>,
) {
  await add(few)
  const small = rounded(await cost(few))
  await add(few * (GROWTH - 1))
  const large = rounded(await cost(few * GROWTH))
  say(`${name}: ${small} µs at ${few}, and ${large} µs at ${few * GROWTH}`)
  return { few, small, large, ratio: rounded(large / small) }
}

async function addCircles(count: number): Promise<void> {
  for (let n = 0; n < count; n++) await circleWith(node, `Circle ${count} ${n}`, await meet(5))
}
async function addFollowers(count: number): Promise<void> {
  const contacts = await meet(count)
  await node.context.records(node.did).update((batch) => {
    for (const { account } of contacts) batch.put(followers, account, { follow: account })
  })
}

const details = {
  posts: await compare('posts', size, post, () => measure(counts.posts)),
  circles: await compare('circles', counts.circles, addCircles, () => measure(counts.posts)),
  followers: await compare('followers', counts.followers, addFollowers, async (total) => (await measure(CALLERS / 4)) / total),
}
const worst = Math.max(...Object.values(details).map(({ ratio }) => ratio))
printFigures({
  name: 'post-growth',
  size,
  unit: '×',
  ours: worst,
  limit: null,
  target: `≤ ${TARGET}× at ${GROWTH} times the posts, circles or followers`,
  ok: worst <= TARGET,
  details,
})
