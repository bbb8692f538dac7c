/** `vivim share --last --preview` with many sessions on disk, beside ten. The folder's session is the oldest, and a fork: the worst case. */
import { readFile, utimes, writeFile } from 'node:fs/promises'
import { systemRandom } from '../../node-core/adapters/clock.ts'
import { continuationOf } from '../../node-core/assistants/continuing/history.ts'
import { writeSession } from '../../node-core/assistants/continuing/new-session.ts'
import { readConfig } from '../../node-core/config/config.ts'
import type { ConversationId } from '../../node-core/contract/ids.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { median, printFigures, rounded, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const { size, rounds } = readOptions({ size: 5000, seed: 1, rounds: 7 })
const history = continuationOf(
  'a'.repeat(26) as ConversationId,
  '',
  [{ role: 'user', parts: [{ type: 'text', text: 'word '.repeat(2000) }] }],
  20_000,
)
await using cleanup = new AsyncDisposableStack()

async function withSessions(count: number) {
  const machine = cleanup.use(await newMachine())
  const host = readConfig({ data: machine.data }, machine.environment)
  let parent = ''
  for (let n = 0; n < count; n++) {
    const now = 1.7e12 + n * 3_600_000
    const { id, path } = await writeSession('codex', history, {
      host,
      folder: n === 1 ? machine.folder : `/projects/${n % 50}`,
      now,
      random: systemRandom,
    })
    if (n === 0) parent = id
    // The parent has a header, and two lines for each turn.
    const base = JSON.stringify({ thread_id: parent, end_ordinal_exclusive: 1 + 2 * history.turns.length })
    const fork = `"forked_from_id":"${parent}","history_base":${base},"cwd"`
    if (n === 1) await writeFile(path, (await readFile(path, 'utf8')).replace('"cwd"', fork))
    await utimes(path, now / 1000, now / 1000)
  }
  await machine.serve()
  await machine.done(['profile', 'set', '--handle', 'ada'])
  return { machine, times: [] as number[] }
}

const [few, many] = [await withSessions(10), await withSessions(size)]
for (let round = 0; round < rounds; round++)
  for (const { machine, times } of [few, many])
    times.push((await timed(() => machine.done(['share', '--last', '--preview']))).milliseconds)
printFigures({
  name: 'share-last',
  size,
  unit: 'ms',
  ours: median(many.times),
  limit: median(few.times),
  target: 'ratio ≤ 2',
  ok: median(many.times) <= 2 * median(few.times),
  details: { few: few.times.map(rounded), many: many.times.map(rounded) },
})
