/**
 * One huge conversation, at `--size` messages and at a tenth of that: the memory that importing it takes, the CPU time of
 * pages of 50 that nobody has read before, and the latency of `/healthz` during the slowest reads and searches.
 */
import { createWriteStream } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { setTimeout } from 'node:timers/promises'
import { seededChoices } from './kit/chance.ts'
import { runFolder } from './kit/exports.ts'
import { mebibytes, percentile, printFigures, rounded, say, timed } from './kit/figures.ts'
import { conversationIds, importInto } from './kit/importing.ts'
import { readOptions } from './kit/options.ts'
import { type Served, serve } from './kit/served.ts'
import { processorTime, quiet } from './kit/stored.ts'

const targets = { ratio: 2, importMiB: 500, health: 50 }
const { size, seed, rounds: pages } = readOptions({ size: 200_000, seed: 1, rounds: 300 })
const small = await measure(Math.ceil(size / 10))
const large = await measure(size)
printFigures({
  name: 'conversation',
  size,
  unit: 'CPU ms per page; the limit is a tenth of the size',
  ours: large.pageCpu,
  limit: small.pageCpu,
  target: `ratio ≤ ${targets.ratio}; import ≤ ${targets.importMiB} MiB; p99 of /healthz ≤ ${targets.health} ms`,
  ok:
    large.pageCpu <= targets.ratio * small.pageCpu && large.importMiB <= targets.importMiB && large.health.p99 <= targets.health,
  details: { small, large },
})

/** A Claude Code session. JSON Lines has no size limit per conversation. */
function* session(messages: number): Iterable<string> {
  const random = seededChoices(seed)
  const words = (count: number) =>
    Array.from({ length: count }, () => `w${Math.floor(20_000 ** random()).toString(36)}`).join(' ')
  const uuid = (n: number) => `00000000-0000-4000-8000-${String(n).padStart(12, '0')}`
  for (let n = 0; n < messages; n++) {
    const type = n % 2 === 0 ? 'user' : 'assistant'
    const message =
      type === 'user'
        ? { role: type, content: words(12) }
        : { role: type, id: `msg_${n}`, model: 'model', content: [{ type: 'text', text: `${words(30)}\n\n${words(30)}` }] }
    const timestamp = new Date(1_760_000_000_000 + n * 1000)
    yield `${JSON.stringify({ type, sessionId: uuid(0), uuid: uuid(n), parentUuid: n > 0 ? uuid(n - 1) : null, timestamp, message })}\n`
  }
}

async function measure(messages: number) {
  await using running = new AsyncDisposableStack()
  const folder = running.adopt(await runFolder('conversation'), (path) => rm(path, { recursive: true, force: true }))
  const file = join(folder, 'session.jsonl')
  await pipeline(session(messages), createWriteStream(file))
  const node = running.adopt(await serve(folder), (served) => served.stop())
  const imported = await timed(() => importInto(node, file))
  if (imported.result.messages !== messages) throw new Error(`Imported ${imported.result.messages} of ${messages} messages.`)
  const importMiB = mebibytes(node.memory().most)
  say(`${messages} messages imported in ${Math.round(imported.milliseconds)} ms with ${importMiB} MiB`)
  await quiet(node)

  const [id] = await conversationIds(node, 1)
  const base = `/api/v1/conversations/${id}`
  const random = seededChoices(seed)
  const page = () => `${base}/units?limit=50&at=${Math.floor(random() * messages)}`
  const watching = watchHealth(node)
  const slowest = {
    firstPage: await read(node, page()),
    detail: await read(node, base),
    tree: await read(node, `${base}/tree`),
    outline: await read(node, `${base}/outline`),
    commonWord: await read(node, '/api/v1/search?q=w1'),
    commonPhrase: await read(node, '/api/v1/search?q=%22w1+w2%22'),
    everyWord: await read(node, '/api/v1/search?q=w&prefix=true'),
  }
  const health = await watching.stop()
  const before = processorTime(node.pid)
  for (let n = 0; n < pages; n++) await read(node, page())
  const pageCpu = rounded(((processorTime(node.pid) - before) * 1000) / pages)
  return { messages, importMiB, importMs: rounded(imported.milliseconds), pageCpu, slowest, health, unit: 'ms' }
}

/** Returns the milliseconds taken. */
async function read(node: Served, path: string): Promise<number> {
  const { milliseconds, result } = await timed(() => node.get(path))
  if (result.status !== 200) throw new Error(`${path} answered ${result.status}: ${result.body}`)
  return rounded(milliseconds)
}

function watchHealth(node: Served) {
  const times: number[] = []
  let stopped = false
  const polling = (async () => {
    while (!stopped) {
      times.push(await read(node, '/healthz'))
      await setTimeout(2)
    }
  })()
  return {
    async stop() {
      stopped = true
      await polling
      return { probes: times.length, p99: percentile(times, 0.99), max: Math.max(...times) }
    },
  }
}
