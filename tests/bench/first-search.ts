/**
 * The wait for a search that follows a pause: `vivim search` and `vivim --help` against starting bare Node, and the first search
 * from a search box that has just opened against later ones. `--size` is the number of messages.
 */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { promisify } from 'node:util'
import { warmUpSearch } from '../../node-core/contract/api/library/search.ts'
import { openFts5 } from './kit/baselines/fts5.ts'
import { generatedExport } from './kit/exports.ts'
import { median, printFigures, rounded, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { program, type Served, serve } from './kit/served.ts'
import { storedNode } from './kit/stored.ts'
import { queriesOf } from './kit/words.ts'

const targets = { command: 3, first: 3 }
/** The time that it takes to type a word. */
const TYPING_MS = 1000
const LATER_SEARCHES = 30

const { size, seed, rounds } = readOptions({ size: 50_000, seed: 1, rounds: 7 })
const file = await generatedExport(size, seed)
const { folder } = await storedNode(file)
const nextQuery = queriesOf((await openFts5(file)).db, seed)

async function search(node: Served, input: object): Promise<number> {
  const query = new URLSearchParams(Object.entries(input).map(([name, value]) => [name, String(value)]))
  const { milliseconds, result } = await timed(() => node.get(`/api/v1/search?${query}`))
  if (result.status !== 200) throw new Error(`The search failed: ${result.body}`)
  return milliseconds
}
const run = async (...args: string[]): Promise<number> =>
  (await timed(() => promisify(execFile)(process.execPath, args))).milliseconds

const runs: Record<'first' | 'later' | 'node' | 'search' | 'help', number>[] = []
for (let round = 0; round < rounds; round++) {
  // A new node has no search thread, like one that has been idle.
  const node = await serve(folder)
  try {
    const warmUp = search(node, warmUpSearch)
    await setTimeout(TYPING_MS)
    const times: number[] = []
    for (let count = 0; count <= LATER_SEARCHES; count++) times.push(await search(node, { q: nextQuery('one').q, nearest: true }))
    await warmUp
    runs.push({
      first: times[0] ?? Number.NaN,
      later: median(times.slice(1)),
      node: await run('-e', ''),
      search: await run(program, 'search', nextQuery('one').q, '--data', join(folder, 'data')),
      help: await run(program, '--help'),
    })
  } finally {
    await node.stop()
  }
}

const of = (figure: keyof (typeof runs)[number]): number => rounded(median(runs.map((one) => one[figure])))
const first = rounded(of('first') / of('later'))
printFigures({
  name: 'first-search',
  size,
  unit: 'ms for “vivim search”',
  ours: of('search'),
  limit: of('node'),
  target: `a command ≤ ${targets.command}× bare Node; the first search ≤ ${targets.first}× a later one`,
  ok: Math.max(of('search'), of('help')) <= targets.command * of('node') && first <= targets.first,
  details: { helpRatio: rounded(of('help') / of('node')), firstRatio: first, firstMs: of('first'), laterMs: of('later') },
})
