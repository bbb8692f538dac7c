/** `vivim self-test`, against the start of a node on an empty folder. */
import { execFile } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { median, printFigures, rounded, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { serve } from './kit/served.ts'

const program = join(import.meta.dirname, '../../out/node/vivim.js')
const limit = 10
const { rounds } = readOptions({ size: 1, seed: 1, rounds: 5 })
const starts: number[] = []
const tests: number[] = []
for (let round = 0; round < rounds; round++) {
  const folder = await mkdtemp(join(tmpdir(), 'vivim-bench-'))
  const { milliseconds, result: node } = await timed(() => serve(folder))
  await node.stop()
  await rm(folder, { recursive: true })
  starts.push(milliseconds)
  tests.push((await timed(() => promisify(execFile)(process.execPath, [program, 'self-test']))).milliseconds)
}
const ratio = median(tests) / median(starts)
printFigures({
  name: 'self-test',
  size: 1,
  unit: 'ms',
  ours: median(tests),
  limit: null,
  target: `≤ ${limit} times a node’s first start`,
  ok: ratio <= limit,
  details: { ratio: rounded(ratio), startMs: starts.map((one) => rounded(one)), selfTestMs: tests.map((one) => rounded(one)) },
})
