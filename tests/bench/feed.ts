/**
 * The first page of a large feed against one a hundredth of its size, with a tenth of its followers and circles. Both are read
 * through the API, in turn, with nothing in memory. `--postgres` puts both on PostgreSQL.
 */
import { randomBytes } from 'node:crypto'
import { rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Settings } from '../../node-core/config/config.ts'
import { followers } from '../../node-core/social/people/collections.ts'
import { startPostgres } from '../../resources/cluster/postgres.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { runFolder } from './kit/exports.ts'
import { AUTHORS, authorOf, storePosts } from './kit/feed-posts.ts'
import { median, printFigures, rounded, say, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const { size, rounds, has } = readOptions({ size: 200_000, seed: 1, rounds: 200 }, ['postgres'])
const PAGE = 20
const FOLLOWERS_PER_CIRCLE = 100
const smallSize = Math.max(Math.ceil(size / 100), AUTHORS * PAGE)
/** The feed keeps nothing in memory for longer than a minute. */
const SKIP_MS = 60_000
let skipped = 0
const clock = { now: () => Date.now() + skipped, monotonic: () => performance.now() }

await using running = new AsyncDisposableStack()
const postgres = has('postgres') ? running.use(await startPostgres({ withReplica: false })).primary : undefined

async function newDatabase(name: string): Promise<Partial<Settings>> {
  if (!postgres) return {}
  const folder = running.adopt(await runFolder('feed'), (path) => rm(path, { recursive: true, force: true }))
  const masterKeyFile = join(folder, 'master-key')
  await writeFile(masterKeyFile, randomBytes(32).toString('hex'))
  await postgres.query(`CREATE DATABASE ${name} OWNER vivim`)
  return { databaseUrl: postgres.url.replace(/vivim$/, name), masterKeyFile, blobsDirectory: join(folder, 'blobs') }
}

async function nodeWith(name: string, posts: number, circles: number): Promise<SocialNode> {
  say(`Storing ${posts} posts…`)
  const node = running.use(await socialNode({ handle: 'reader', clock, settings: await newDatabase(name) }))
  await storePosts(node, posts)
  for (let circle = 0; circle < circles; circle++) {
    await node.call('circles.create', { name: `Circle ${circle}` })
    await node.context.records(node.did).update((batch) => {
      for (let n = 0; n < FOLLOWERS_PER_CIRCLE; n++) batch.put(followers, `${node.url}/fans/${circle}-${n}`, { follow: '' })
    })
  }
  await node.node.idle()
  return node
}

const nodes = { small: await nodeWith('small', smallSize, 2), large: await nodeWith('large', size, 20) }

/** Median milliseconds. `again` is the large feed's page, read a second time. */
async function measure(filter: (node: SocialNode) => { tag?: string; person?: string }) {
  async function read(node: SocialNode): Promise<number> {
    const { milliseconds, result } = await timed(() => node.call('feed.list', { ...filter(node), limit: PAGE }))
    if (result.items.length !== PAGE) throw new Error('The first page is not full.')
    return milliseconds
  }
  const times: { small: number; large: number; again: number }[] = []
  for (let round = 0; round < rounds; round++) {
    skipped += SKIP_MS
    times.push({ small: await read(nodes.small), large: await read(nodes.large), again: await read(nodes.large) })
  }
  const of = (name: keyof (typeof times)[number]): number => rounded(median(times.map((round) => round[name])))
  return { small: of('small'), large: of('large'), again: of('again') }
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
