/**
 * Public posts from 16 clients, then feed pages of 20 with one post or like per 50 reads, then single posts, then memory.
 * Bluesky's PDS takes the same posts in turn. It has no feed, so its list of 50 records stands in, with a post per 50 reads.
 * All clients read the same three pages, so most requests are served from memory.
 *
 * `--size` is the seconds per measurement. `--alone` leaves out the PDS, and `--no-posts` or `--no-feed` that work.
 * `--profile` writes a CPU profile of each of the node's threads.
 */
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { z } from 'zod'
import { freePort } from '../../resources/cluster/service.ts'
import { type Pds, pdsPost, pdsVersion, startPds } from './kit/baselines/pds.ts'
import { benchFolder, runFolder } from './kit/exports.ts'
import { median, printFigures, rounded, say } from './kit/figures.ts'
import { measureLoad, openLoad, type Request } from './kit/load.ts'
import { oneAtATime } from './kit/one-at-a-time.ts'
import { readOptions } from './kit/options.ts'
import { memoryOf, type Served, serve } from './kit/served.ts'

const CLIENTS = 16
const READS_PER_WRITE = 50
const SINGLE_POSTS = 200
const IDLE_MS = 6000
const PAGE = 20
/** Readers go this many pages deep. */
const DEPTH = 3
const targets = { posts: 8, feed: 5, megabytes: 180 }

const options = readOptions({ size: 3, seed: 1, rounds: 3 }, ['alone', 'no-posts', 'no-feed', 'profile'])
const { size: seconds, rounds } = options

let written = 0
/** Just under the PDS's limit of 300 characters. */
const nextText = (): string => `Post ${written++}. ${'Ask the model for its sources, then read them. '.repeat(6)}`
const ourPost = (): Request => ({
  path: '/api/v1/shares',
  json: JSON.stringify({ items: [], comment: nextText(), policy: { public: true } }),
})
const theirPost = (pds: Pds): Request => pdsPost(pds, nextText())

const feedPage = z.object({ items: z.array(z.object({ id: z.string(), liked: z.boolean() })).length(PAGE) })

/** Cursors come from the latest responses, so every new post moves all the pages. */
function ourReads(): () => Request {
  const cursors = ['']
  let newest: Buffer | undefined
  let sent = 0
  let writes = 0
  return () => {
    if (++sent % (READS_PER_WRITE + 1) === 0) {
      const { items } = feedPage.parse(JSON.parse(String(newest)))
      const unliked = writes++ % 2 === 0 ? items.findLast(({ liked }) => !liked) : undefined
      return unliked ? { path: `/api/v1/feed/${unliked.id}/like`, json: '{}' } : ourPost()
    }
    const depth = sent % cursors.length
    return {
      path: `/api/v1/feed?limit=${PAGE}${cursors[depth]}`,
      read(body) {
        if (depth === 0) newest = body
        const next = /"next":"([^"]+)"}$/.exec(body.toString('latin1', body.length - 300))?.[1]
        if (next === undefined) throw new Error('The feed ended early.')
        if (depth + 1 < DEPTH) cursors[depth + 1] = `&cursor=${encodeURIComponent(next)}`
      },
    }
  }
}

function theirReads(pds: Pds): () => Request {
  let sent = 0
  return () => (++sent % (READS_PER_WRITE + 1) === 0 ? theirPost(pds) : pds.list)
}

/** Enough posts for full pages, whatever is left out. */
async function fill(server: Served | Pds, post: () => Request): Promise<void> {
  const load = await openLoad(server.origin, { authorization: `Bearer ${server.token}` }, CLIENTS)
  await load.run(PAGE * (DEPTH + 1), post).finally(load.close)
}

type Side = [server: Served | Pds, next: () => Request]

/** Medians of requests per second and of the server's CPU microseconds per request. The first round only warms up. */
async function compare(name: string, ours: Side, theirs: Side | undefined) {
  const measure = (side: Side) => measureLoad(...side, { clients: CLIENTS, seconds })
  const runs = []
  for (let round = 0; round <= rounds; round++) runs.push({ ours: await measure(ours), pds: theirs && (await measure(theirs)) })
  const measured = runs.slice(1)
  const of = (side: 'ours' | 'pds', figure: 'rate' | 'cpu'): number =>
    rounded(median(measured.map((run) => run[side]?.[figure] ?? Number.NaN)))
  say(`${name}: ${of('ours', 'rate')}/s at ${of('ours', 'cpu')} µs of CPU${theirs ? `; the PDS ${of('pds', 'rate')}/s` : ''}`)
  return {
    perSecond: { ours: of('ours', 'rate'), pds: of('pds', 'rate') },
    ratio: rounded(of('ours', 'rate') / of('pds', 'rate')),
    cpuMicroseconds: { ours: of('ours', 'cpu'), pds: of('pds', 'cpu') },
    cpuRatio: rounded(of('pds', 'cpu') / of('ours', 'cpu')),
  }
}

const megabytes = (pid: number): number => Math.round(memoryOf(pid).resident / 1e6)

const folder = await runFolder('social')
await using running = new AsyncDisposableStack()
running.defer(() => rm(folder, { recursive: true, force: true }))
const pds = options.has('alone') ? undefined : running.use(await startPds(join(folder, 'pds')))
const profiles = options.has('profile') ? join(benchFolder, `profiles-${process.pid}`) : undefined
if (profiles) say(`CPU profiles go to ${profiles}`)
const port = String(await freePort())
// A public address turns on federation, as on a server.
const node = running.adopt(
  await serve(join(folder, 'node'), profiles ? ['--cpu-prof', `--cpu-prof-dir=${profiles}`] : [], [
    '--port',
    port,
    '--public-url',
    `http://127.0.0.1:${port}`,
    '--allow-loopback-peers',
  ]),
  (served) => served.stop(),
)
await node.local('POST', '/api/v1/profile', { handle: 'writer' })
// A node releases what its startup needed once it has been idle for five seconds.
await setTimeout(IDLE_MS)
const before = megabytes(node.pid)
await fill(node, ourPost)
if (pds) await fill(pds, () => theirPost(pds))

const posts = options.has('no-posts') ? undefined : await compare('posts', [node, ourPost], pds && [pds, () => theirPost(pds)])
const feed = options.has('no-feed') ? undefined : await compare('feed pages', [node, ourReads()], pds && [pds, theirReads(pds)])
await oneAtATime(node, SINGLE_POSTS, ourPost)
const after = megabytes(node.pid)

printFigures({
  name: 'social',
  size: seconds,
  unit: posts ? 'posts/s' : 'feed pages/s',
  ours: (posts ?? feed)?.perSecond.ours ?? Number.NaN,
  limit: pds ? ((posts ?? feed)?.perSecond.pds ?? null) : null,
  target: `posts ≥ ${targets.posts}×, feed pages ≥ ${targets.feed}× the PDS; ≤ ${targets.megabytes} MB after the load`,
  ok: (!pds || ((posts?.ratio ?? 0) >= targets.posts && (feed?.ratio ?? 0) >= targets.feed)) && after <= targets.megabytes,
  details: { posts, feed, megabytes: { before, after, pds: pds && megabytes(pds.pid) }, pdsVersion },
})
