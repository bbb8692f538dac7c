/**
 * A search with matches by meaning beside one by words, and the memory of the model's process. `VIVIM_MODELS_DIR` must have the
 * search model. `--size` is the number of conversations.
 *
 * A query's cost does not depend on what the vectors stand for. So the conversations get the vectors of the queries in turn, which
 * takes minutes less than embedding them, and gives each query five matches to show. The store is kept for the next run.
 */
import { execFileSync } from 'node:child_process'
import { cp, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { z } from 'zod'
import { loadSearchModel } from '../../node-core/library/models/embedding.ts'
import { openQuickKeychain } from '../kit/nodes/quick-keychain.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { benchFolder, exists, generatedExport } from './kit/exports.ts'
import { mebibytes, median, printFigures, rounded, say, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { memoryOf, serve } from './kit/served.ts'
import { quiet, storedNode } from './kit/stored.ts'
import vague from './kit/vague-queries.json' with { type: 'json' }

const targets = { ratio: 3, mebibytes: 390 }
const WARM_UPS = 20
/** The process ends after 30 seconds without work. */
const IDLE_MS = 35_000
const page = z.object({ items: z.array(z.object({ meaning: z.boolean().optional() })) })

const { size, seed } = readOptions({ size: 10_000, seed: 1, rounds: 1 })
const models = process.env['VIVIM_MODELS_DIR']
if (!models) throw new Error('Set VIVIM_MODELS_DIR to a folder with the search model.')
const queries = [...Object.values(vague.otherWords), ...Object.values(vague.otherLanguage)]
const folder = join(benchFolder, `store-meaning-${size}-${seed}`)

async function prepare(modelsDir: string): Promise<void> {
  const fresh = `${folder}-fresh`
  await rm(fresh, { recursive: true, force: true })
  delete process.env['VIVIM_MODELS_DIR']
  await cp((await storedNode(await generatedExport({ conversations: size }, seed))).folder, fresh, { recursive: true })
  process.env['VIVIM_MODELS_DIR'] = modelsDir
  say('Storing vectors …')
  const embed = await loadSearchModel(join(modelsDir, 'search'))
  const vectors: Int8Array[] = []
  for (const query of queries) vectors.push(await embed(query))
  let count = 0
  const searchModel = { isInstalled: async () => true, run: async () => vectors[count++ % vectors.length] ?? new Int8Array() }
  const store = join(fresh, 'data')
  {
    await using filling = await socialNode({
      store,
      searchModel,
      keychain: () => openQuickKeychain(store, 'correct horse battery staple'),
    })
    await filling.node.idle()
  }
  await rename(fresh, folder)
}

const modelProcessOf = (parent: number): number | undefined =>
  execFileSync('ps', ['-A', '-o', 'pid=,ppid=,args='], { encoding: 'utf8' })
    .split('\n')
    .map((row) => row.trim().split(/\s+/))
    .flatMap(([pid, ppid, ...args]) => (Number(ppid) === parent && args.join().includes('model-process') ? Number(pid) : []))[0]

if (!(await exists(folder))) await prepare(models)
await using running = new AsyncDisposableStack()
const node = running.adopt(await serve(folder), (served) => served.stop())
async function ask(q: string, meaning: boolean) {
  const input = new URLSearchParams({ q, meaning: String(meaning), nearest: 'true', perConversation: 'true', limit: '20' })
  const { milliseconds, result } = await timed(() => node.get(`/api/v1/search?${input}`))
  return { milliseconds, byMeaning: page.parse(JSON.parse(result.body.toString())).items.filter((hit) => hit.meaning).length }
}
await quiet(node)
await ask('warm up', false)
const first = await ask('the first query', true)
for (const query of vague.noAnswer.slice(0, WARM_UPS)) await ask(query, true)
await quiet({ pid: modelProcessOf(node.pid) ?? node.pid })
const times = []
for (const [at, query] of queries.entries()) {
  // The second of the two finds the index's blocks in memory, so they take turns.
  const [one, other] = [await ask(query, at % 2 === 0), await ask(query, at % 2 === 1)]
  times.push(at % 2 === 0 ? { meaning: one, words: other } : { meaning: other, words: one })
}
const memory = memoryOf(modelProcessOf(node.pid) ?? 0)
await setTimeout(IDLE_MS)
const isGoneWhenIdle = modelProcessOf(node.pid) === undefined
const ours = rounded(median(times.map(({ meaning }) => meaning.milliseconds)))
const limit = rounded(median(times.map(({ words }) => words.milliseconds)))

printFigures({
  name: 'search-meaning',
  size,
  unit: 'ms (median)',
  ours,
  limit,
  target: `≤ ${targets.ratio} × a search by words; the model's process ≤ ${targets.mebibytes} MiB, and gone when idle`,
  ok: ours <= targets.ratio * limit && mebibytes(memory.resident) <= targets.mebibytes && isGoneWhenIdle,
  details: {
    withLoading: rounded(first.milliseconds),
    matchesByMeaning: median(times.map(({ meaning }) => meaning.byMeaning)),
    processMiB: { resident: mebibytes(memory.resident), peak: mebibytes(memory.most) },
    isGoneWhenIdle,
  },
})
