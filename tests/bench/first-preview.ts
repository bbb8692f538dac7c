/**
 * The first preview after a start, from its request to its finds, against version 0.3.0. The conversation has `--size` turns,
 * and has been open for a few seconds, in which this build's reader asks the node to prepare. `unprepared` is the figure for a
 * press that comes before that.
 */
import { rm } from 'node:fs/promises'
import { setTimeout } from 'node:timers/promises'
import { z } from 'zod'
import { builtProgram } from '../kit/nodes/released-node.ts'
import { samplesOf } from '../kit/redaction/corpus.ts'
import { runFolder } from './kit/exports.ts'
import { median, printFigures, rounded, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { program, type Served, serve } from './kit/served.ts'

const TARGET = 0.35
/** When the reader asks the node to prepare, and when Share is pressed, after the conversation was opened. */
const [PREPARE_MS, PRESS_MS] = [2000, 5000]
const { size, rounds } = readOptions({ size: 20, seed: 1, rounds: 5 })
const answer = 'Here is a draft that you can adapt. It’s short and polite, and it ends with a clear question. '.repeat(8)
const text = samplesOf('everyday.txt')
  .slice(0, size)
  .map((chat) => `User: ${chat.split(' » ')[0]}\n\nAssistant: ${answer}`)
  .join('\n\n')

async function post(node: Served, path: string, input: object): Promise<unknown> {
  const { status, body } = await node.local('POST', `/api/v1/${path}`, input)
  if (status >= 300) throw new Error(`${path}: ${body}`)
  return JSON.parse(String(body) || '{}')
}

await using cleanup = new AsyncDisposableStack()
async function storeFor(built: string) {
  const folder = cleanup.adopt(await runFolder('first-preview'), (path) => rm(path, { recursive: true, force: true }))
  const start = () => serve(folder, [], ['--port', '0'], built)
  const node = await start()
  const { id } = z.object({ id: z.string() }).parse(await post(node, 'snippets', { title: 'Letters', text }).finally(node.stop))
  return { start, id }
}

async function firstPreview({ start, id }: Awaited<ReturnType<typeof storeFor>>, prepares: boolean): Promise<number> {
  await using running = new AsyncDisposableStack()
  const node = running.adopt(await start(), (one) => one.stop())
  await node.get(`/api/v1/conversations/${id}/units`)
  const prepared = prepares && setTimeout(PREPARE_MS).then(() => post(node, 'shares/prepare', { conversation: id }))
  await setTimeout(PRESS_MS)
  const { milliseconds, result } = await timed(() => post(node, 'shares/preview', { items: [id], nameModel: 'skip' }))
  z.object({ uncertain: z.array(z.unknown()).nonempty() }).parse(result)
  await prepared
  return rounded(milliseconds)
}

const [ours, theirs] = [await storeFor(program), await storeFor(await builtProgram('bbe44e53'))]
const times = { prepared: [] as number[], unprepared: [] as number[], released: [] as number[] }
for (let round = 0; round < rounds; round++) {
  times.released.push(await firstPreview(theirs, false))
  times.prepared.push(await firstPreview(ours, true))
  times.unprepared.push(await firstPreview(ours, false))
}
const [prepared, released] = [median(times.prepared), median(times.released)]
printFigures({
  name: 'first-preview',
  size,
  unit: 'ms',
  ours: prepared,
  limit: released,
  target: `≤ ${TARGET}× version 0.3.0`,
  ok: prepared <= TARGET * released,
  details: { times, unprepared: rounded(median(times.unprepared) / released) },
})
