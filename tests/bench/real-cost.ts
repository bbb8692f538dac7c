/**
 * CPU time and bytes on real conversations. `--sessions` is a folder of Claude Code sessions, and `--chats` one of exports.
 * `--only` names measurements, with commas. `--release` is a built `vivim.js` of 0.6.0, which is otherwise built from git.
 * The stores are kept in the temporary folder `vivim-bench`. Delete it after a change of the schema.
 */
import { resolve } from 'node:path'
import { builtProgram } from '../kit/nodes/released-node.ts'
import { printFigures, rounded, say } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { agentSearch, importing } from './kit/real-cost/library-rows.ts'
import type { Given, Measure } from './kit/real-cost/nodes.ts'
import { openingShared, staticFiles } from './kit/real-cost/page-rows.ts'
import { emptySearch, friendsDisk, sharedQuestion, sharedSearch } from './kit/real-cost/post-rows.ts'

const measures: Record<string, Measure> = {
  'shared-question': sharedQuestion,
  'circle-300': emptySearch(300),
  'circle-3000': emptySearch(3000),
  'search-shared': sharedSearch,
  'disk': friendsDisk,
  'agent-search': agentSearch,
  'open-shared': openingShared,
  'static-files': staticFiles,
  'import': importing,
}

const { rounds, textOf } = readOptions({ size: 1, seed: 1, rounds: 3 }, [], ['sessions', 'chats', 'only', 'release'])
function folderOf(option: string): string {
  const path = textOf(option)
  if (!path) throw new RangeError(`--${option} must name a folder.`)
  return resolve(path)
}
const given: Given = {
  get sessions() {
    return folderOf('sessions')
  },
  get chats() {
    return folderOf('chats')
  },
  rounds,
  release: async () => resolve(textOf('release') ?? (await builtProgram('75e879c4', { withPage: true }))),
}

const rows = []
for (const name of textOf('only')?.split(',') ?? Object.keys(measures)) {
  const measure = measures[name]
  if (!measure) throw new RangeError(`--only takes ${Object.keys(measures).join(', ')}.`)
  for (const row of await measure(given)) {
    const ratio = rounded(row.ours / row.against)
    say(`${row.work}: ${rounded(row.ours)} / ${rounded(row.against)} ${row.unit} = ${ratio}×, target ${row.target}×`)
    rows.push({ ...row, ratio, ok: ratio <= row.target })
  }
}
printFigures({
  name: 'real-cost',
  size: rows.length,
  unit: 'the highest ratio as a share of its target',
  ours: Math.max(...rows.map(({ ratio, target }) => ratio / target)),
  limit: null,
  target: 'each row’s ratio ≤ its target',
  ok: rows.every(({ ok }) => ok),
  details: { rows },
})
