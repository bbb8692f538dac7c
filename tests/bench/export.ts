/**
 * The CPU time of exporting `--size` generated chats as one archive, beside that of importing them. Each round uses a new node.
 * A time lasts until the node is quiet, so that of the import includes its search index. Linux only.
 */
import { rm } from 'node:fs/promises'
import { generatedExport, runFolder } from './kit/exports.ts'
import { median, printFigures, rounded } from './kit/figures.ts'
import { importInto } from './kit/importing.ts'
import { readOptions } from './kit/options.ts'
import { type Served, serve } from './kit/served.ts'
import { processorTime, quiet } from './kit/stored.ts'

const { size, seed, rounds } = readOptions({ size: 500, seed: 7, rounds: 3 })
const file = await generatedExport({ conversations: size }, seed)

async function costOf(node: Served, work: () => Promise<unknown>): Promise<number> {
  const before = processorTime(node.pid)
  await work()
  await quiet(node)
  return rounded(1000 * (processorTime(node.pid) - before))
}

async function exportFrom(node: Served): Promise<void> {
  const { status } = await node.get('/api/v1/export')
  if (status !== 200) throw new Error(`The export ended with status ${status}.`)
}

const imports: number[] = []
const exports: number[] = []
for (let round = 0; round < rounds; round++) {
  await using cleanup = new AsyncDisposableStack()
  const folder = cleanup.adopt(await runFolder('export'), (path) => rm(path, { recursive: true, force: true }))
  const node = cleanup.adopt(await serve(folder), (served) => served.stop())
  await quiet(node)
  imports.push(await costOf(node, () => importInto(node, file.path)))
  exports.push(await costOf(node, () => exportFrom(node)))
}
printFigures({
  name: 'export',
  size,
  unit: 'ms of CPU for the export; the limit is that of the import',
  ours: median(exports),
  limit: median(imports),
  target: '≤ 1×',
  ok: median(exports) <= median(imports),
  details: { messages: file.messages, imports, exports },
})
