/**
 * Durable 1 KB writes, single reads and lists of 50 from 16 clients, beside Bluesky's PDS. A note stands for a record: the
 * node also encrypts and indexes it, and the PDS also updates a Merkle tree. `--size` is the seconds per measurement.
 * `listAfterWrite` adds one write per 16 lists, so that a cached response alone cannot explain the list figure.
 */
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { pdsVersion, startPds } from './kit/baselines/pds.ts'
import { seededChoices } from './kit/chance.ts'
import { runFolder } from './kit/exports.ts'
import { mebibytes, median, printFigures, rounded, say } from './kit/figures.ts'
import { measureLoad, type Request } from './kit/load.ts'
import { readOptions } from './kit/options.ts'
import { memoryOf, serve } from './kit/served.ts'

const clients = 16
const targets = { write: 30, read: 10, list: 8, memory: 250 }
const works = ['write', 'read', 'list', 'listAfterWrite'] as const
type Work = (typeof works)[number]
type NextRequest = () => Request

/** 300 characters is the limit of a post. These take three bytes each. */
const text = '語'.repeat(300)
const collection = 'app.bsky.feed.post'

interface Server {
  origin: string
  pid: number
  token: string
  write: NextRequest
  list(limit: number, cursor?: string): string
  /** The read path of each item in a list response, and the next cursor. */
  parse(body: unknown): { paths: string[]; cursor: string | undefined }
}

const { size: seconds, seed, rounds } = readOptions({ size: 2, seed: 1, rounds: 3 })
const folder = await runFolder('pds')
{
  await using running = new AsyncDisposableStack()
  running.defer(() => rm(folder, { recursive: true, force: true }))
  const pds = running.use(await startPds(join(folder, 'pds')))
  const node = running.adopt(await serve(join(folder, 'node')), (served) => served.stop())
  const repo = `repo=${pds.did}&collection=${collection}`
  await compare(
    {
      ...node,
      write: () => ({ path: '/api/v1/notes', json: JSON.stringify({ text }) }),
      list: (limit, cursor) => `/api/v1/notes?limit=${limit}${cursor ? `&cursor=${cursor}` : ''}`,
      parse(body) {
        const { items, next } = z
          .object({ items: z.array(z.object({ id: z.string() })), next: z.string().nullable() })
          .parse(body)
        return { paths: items.map(({ id }) => `/api/v1/notes/${id}`), cursor: next ?? undefined }
      },
    },
    {
      ...pds,
      write: () => ({
        path: '/xrpc/com.atproto.repo.createRecord',
        json: JSON.stringify({ repo: pds.did, collection, record: { $type: collection, text, createdAt: new Date() } }),
      }),
      list: (limit, cursor) => `/xrpc/com.atproto.repo.listRecords?${repo}&limit=${limit}${cursor ? `&cursor=${cursor}` : ''}`,
      parse(body) {
        const { records, cursor } = z
          .object({ records: z.array(z.object({ uri: z.string() })), cursor: z.string().optional() })
          .parse(body)
        return {
          paths: records.map(({ uri }) => `/xrpc/com.atproto.repo.getRecord?${repo}&rkey=${uri.split('/').at(-1)}`),
          cursor,
        }
      },
    },
  )
}

async function compare(node: Server, pds: Server): Promise<void> {
  const results = {} as Record<Work, { ours: number; limit: number; ratio: number; cpuMicroseconds: object; cpuRatio: number }>
  for (const work of works) {
    const [ourRequests, theirRequests] = [await requestsOf(node, work), await requestsOf(pds, work)]
    const runs = []
    for (let round = 0; round <= rounds; round++)
      runs.push({
        ours: await measureLoad(node, ourRequests, { clients, seconds }),
        limit: await measureLoad(pds, theirRequests, { clients, seconds }),
      })
    // The first round only warms up.
    const measured = runs.slice(1)
    const of = (side: 'ours' | 'limit', figure: 'rate' | 'cpu') => rounded(median(measured.map((run) => run[side][figure])))
    results[work] = {
      ours: of('ours', 'rate'),
      limit: of('limit', 'rate'),
      ratio: rounded(of('ours', 'rate') / of('limit', 'rate')),
      cpuMicroseconds: { ours: of('ours', 'cpu'), limit: of('limit', 'cpu') },
      cpuRatio: rounded(of('limit', 'cpu') / of('ours', 'cpu')),
    }
    say(`${work}: ${results[work].ours}/s; the PDS ${results[work].limit}/s`)
  }
  const residentMiB = { ours: mebibytes(memoryOf(node.pid).resident), limit: mebibytes(memoryOf(pds.pid).resident) }
  printFigures({
    name: 'pds',
    size: seconds,
    unit: 'writes/s',
    ours: results.write.ours,
    limit: results.write.limit,
    target: `write ≥ ${targets.write}×, read ≥ ${targets.read}×, list ≥ ${targets.list}×; ≤ ${targets.memory} MiB after the load`,
    ok:
      (['write', 'read', 'list'] as const).every((work) => results[work].ratio >= targets[work]) &&
      residentMiB.ours <= targets.memory,
    details: { ...results, residentMiB, pdsVersion },
  })
}

async function requestsOf(server: Server, work: Work): Promise<NextRequest> {
  let sent = 0
  if (work === 'write') return server.write
  if (work === 'list') return () => server.list(50)
  if (work === 'listAfterWrite') return () => (sent++ % (clients + 1) === 0 ? server.write() : server.list(50))
  const paths: string[] = []
  let cursor: string | undefined
  do {
    const response = await fetch(server.origin + server.list(100, cursor), {
      headers: { authorization: `Bearer ${server.token}` },
    })
    const page = server.parse(await response.json())
    paths.push(...page.paths)
    cursor = page.cursor
  } while (cursor)
  const random = seededChoices(seed)
  return () => paths[Math.floor(random() * paths.length)] ?? ''
}
