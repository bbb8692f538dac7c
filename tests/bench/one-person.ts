/**
 * One person's work, beside Bluesky's PDS: starting, posting one at a time, and reading feed pages that nobody has read. No post
 * shares a commit and no page comes from a cache. The PDS has no feed, so its list of 50 records stands in.
 *
 * `--size` is the number of posts in each round. `--profile` writes a CPU profile of each of the node's threads.
 */
import { readdir, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { freePort } from '../../resources/cluster/service.ts'
import { pdsPost, pdsVersion, startPds } from './kit/baselines/pds.ts'
import { benchFolder, runFolder } from './kit/exports.ts'
import { median, printFigures, rounded, say, timed } from './kit/figures.ts'
import { nextText, oneAtATime, publicPost, readPages } from './kit/one-at-a-time.ts'
import { readOptions } from './kit/options.ts'
import { type Served, serve } from './kit/served.ts'

const PAGE = 20
const PDS_PAGE = 50
const targets = { post: 4, pageCpu: 0.5, start: 1 / 3, postBytes: 5000 }
const feedPage = z.object({ items: z.array(z.unknown()).length(PAGE), next: z.string().nullable() })
const pdsPage = z.object({ records: z.array(z.unknown()).nonempty(), cursor: z.string() })

const { size, rounds, has } = readOptions({ size: 400, seed: 1, rounds: 5 }, ['profile'])
const pages = Math.max(1, Math.floor((size * rounds) / PDS_PAGE))
if (size * rounds < PAGE) throw new RangeError(`A page needs ${PAGE} posts.`)

async function bytesIn(folder: string): Promise<number> {
  const files = await Promise.all((await readdir(folder, { recursive: true })).map((name) => stat(join(folder, name))))
  return files.reduce((sum, { blocks }) => sum + blocks * 512, 0)
}

const folder = await runFolder('one-person')
await using running = new AsyncDisposableStack()
running.defer(() => rm(folder, { recursive: true, force: true }))
const pds = running.use(await startPds(join(folder, 'pds')))
const profiles = join(benchFolder, `profiles-${process.pid}`)
if (has('profile')) say(`CPU profiles go to ${profiles}`)
const port = String(await freePort())
// A public address turns on federation.
const options = ['--port', port, '--public-url', `http://127.0.0.1:${port}`, '--allow-loopback-peers']
const starts: number[] = []

/** Starts the node for `work`. Stopping it empties its caches and its write-ahead log. */
async function withNode<T>(work: (node: Served) => Promise<T>): Promise<T> {
  const flags = has('profile') ? ['--cpu-prof', `--cpu-prof-dir=${profiles}`] : []
  const { milliseconds, result: node } = await timed(() => serve(join(folder, 'node'), flags, options))
  starts.push(milliseconds)
  return await work(node).finally(node.stop)
}

await withNode((node) => node.local('POST', '/api/v1/profile', { handle: 'writer' }))
const empty = await bytesIn(join(folder, 'node/data'))
const post = await withNode(async (node) => {
  const runs = []
  for (let round = 0; round < rounds; round++)
    runs.push({
      ours: await oneAtATime(node, size, publicPost),
      pds: await oneAtATime(pds, size, () => pdsPost(pds, nextText())),
    })
  return {
    ms: median(runs.map(({ ours }) => ours.ms)),
    cpuMs: median(runs.map(({ ours }) => ours.cpuMs)),
    pdsMs: median(runs.map((run) => run.pds.ms)),
    pdsCpuMs: median(runs.map((run) => run.pds.cpuMs)),
  }
})
const postBytes = Math.round(((await bytesIn(join(folder, 'node/data'))) - empty) / (size * rounds))

const restarts: Record<'page' | 'pdsStart' | 'pdsPage', number>[] = []
for (let round = 0; round < rounds; round++)
  restarts.push({
    page: (await withNode((node) => readPages(node, pages, `/api/v1/feed?limit=${PAGE}`, (body) => feedPage.parse(body).next)))
      .cpuMs,
    pdsStart: await pds.restart(),
    pdsPage: (await readPages(pds, pages, pds.list, (body) => pdsPage.parse(body).cursor)).cpuMs,
  })
const of = (figure: keyof (typeof restarts)[number]): number => rounded(median(restarts.map((one) => one[figure])))
const page = { cpuMs: of('page'), pdsCpuMs: of('pdsPage') }
const start = { ms: rounded(median(starts.slice(-rounds))), pdsMs: of('pdsStart') }

const ratios = {
  post: rounded(post.pdsMs / post.ms),
  pageCpu: rounded(page.cpuMs / page.pdsCpuMs),
  start: rounded(start.ms / start.pdsMs),
}
printFigures({
  name: 'one-person',
  size,
  unit: 'posts/s',
  ours: 1000 / post.ms,
  limit: 1000 / post.pdsMs,
  target: `posts ≥ ${targets.post}× the PDS; a page ≤ ${targets.pageCpu}× its CPU time; a start ≤ a third of its; ≤ ${targets.postBytes} bytes a post`,
  ok:
    ratios.post >= targets.post &&
    ratios.pageCpu <= targets.pageCpu &&
    ratios.start <= targets.start &&
    postBytes <= targets.postBytes,
  details: { ratios, post, page, start, postBytes, pdsVersion },
})
