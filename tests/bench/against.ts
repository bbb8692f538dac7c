/**
 * The headline figures of this build against another commit's. The two builds take turns on the same work, each on a new store.
 * Every figure is a cost, so a ratio above 1 means that this build is worse. `--size` is the number of posts.
 * Against some releases, a figure has a target below 1.
 */
import { execFileSync } from 'node:child_process'
import { rm } from 'node:fs/promises'
import { z } from 'zod'
import { freePort } from '../../resources/cluster/service.ts'
import { builtProgram, RELEASE_COMMIT } from '../kit/nodes/released-node.ts'
import { generatedExport, runFolder } from './kit/exports.ts'
import { mebibytes, median, printFigures, rounded, say, timed } from './kit/figures.ts'
import { importInto } from './kit/importing.ts'
import { oneAtATime, publicPost, readPages } from './kit/one-at-a-time.ts'
import { readOptions } from './kit/options.ts'
import { program, serve } from './kit/served.ts'
import { quiet } from './kit/stored.ts'

/** A figure counts as worse if its ratio is above this in every round. */
const TOLERANCE = 1.05
/** The highest median ratios, by the commit that they are set against. */
const targets: Record<string, Record<string, number>> = {
  '625dfd63': { 'unread page, ms': 0.6 },
}
const PAGE = 20
const MESSAGES_PER_POST = 25
const feedPage = z.object({ items: z.array(z.object({ id: z.string() })).nonempty(), next: z.string().nullable() })

const { size, seed, rounds, textOf } = readOptions({ size: 800, seed: 1, rounds: 5 }, [], ['against'])
const wanted = `${textOf('against') ?? RELEASE_COMMIT}^{commit}`
const commit = execFileSync('git', ['rev-parse', '--verify', '--short=8', '--end-of-options', wanted], {
  encoding: 'utf8',
}).trim()
const programs = { ours: program, theirs: await builtProgram(commit) }
const file = await generatedExport(size * MESSAGES_PER_POST, seed)

async function measure(built: string): Promise<Record<string, number>> {
  await using cleanup = new AsyncDisposableStack()
  const folder = cleanup.adopt(await runFolder('against'), (path) => rm(path, { recursive: true, force: true }))
  const port = String(await freePort())
  const start = () =>
    serve(folder, [], ['--port', port, '--public-url', `http://127.0.0.1:${port}`, '--allow-loopback-peers'], built)
  let node = await start()
  cleanup.defer(() => node.stop())
  await node.local('POST', '/api/v1/profile', { handle: 'writer' })
  await quiet(node)
  const post = await oneAtATime(node, size, publicPost)
  const memory = mebibytes(node.memory().resident)
  // With no response at all, a page would not have to count any.
  const [newest] = feedPage.parse(JSON.parse(String((await node.get('/api/v1/feed?limit=1')).body))).items
  if ((await node.local('POST', `/api/v1/feed/${newest?.id}/like`, {})).status >= 300) throw new Error('The like was refused.')
  const scroll = () => readPages(node, Math.ceil(size / PAGE), `/api/v1/feed?limit=${PAGE}`, (body) => feedPage.parse(body).next)
  const page = await scroll()
  await node.stop()
  const restart = await timed(start)
  node = restart.result
  return {
    'one post, ms': post.ms,
    'one post, CPU ms': post.cpuMs,
    'memory after posting, MiB': memory,
    'start, ms': restart.milliseconds,
    'unread page, ms': page.ms,
    'unread page after a start, CPU ms': (await scroll()).cpuMs,
    'import, ms': (await timed(() => importInto(node, file.path))).milliseconds,
  }
}

const runs: Record<keyof typeof programs, Record<string, number>[]> = { ours: [], theirs: [] }
for (let round = 1; round <= rounds; round++) {
  say(`Round ${round} …`)
  const sides = ['ours', 'theirs'] as const
  for (const side of round % 2 ? sides : sides.toReversed()) runs[side].push(await measure(programs[side]))
}
const rows = Object.keys(runs.ours[0] ?? {}).map((figure) => {
  const [ours = [], theirs = []] = [runs.ours, runs.theirs].map((side) => side.map((run) => run[figure] ?? Number.NaN))
  const ratios = ours.map((value, round) => rounded(value / (theirs[round] ?? Number.NaN)))
  const spread = { least: Math.min(...ratios), most: Math.max(...ratios) }
  return {
    figure,
    ours: rounded(median(ours)),
    theirs: rounded(median(theirs)),
    ratio: median(ratios),
    ...spread,
    target: targets[commit]?.[figure],
  }
})
for (const { figure, ratio, least, most } of rows) say(`${figure}: ${ratio}× (${least} to ${most})`)
printFigures({
  name: 'against',
  size,
  unit: 'the highest median ratio',
  ours: Math.max(...rows.map(({ ratio }) => ratio)),
  limit: null,
  target: `no figure above ${TOLERANCE}× that of ${commit} in every round, and no median above its row’s target`,
  ok: rows.every(({ least, ratio, target = Infinity }) => least <= TOLERANCE && ratio <= target),
  details: { commit, rows },
})
