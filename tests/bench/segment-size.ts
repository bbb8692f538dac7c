/**
 * What the maximum size of the search index's segments saves a deletion, and what it costs a search. `--size` chats of ten messages
 * are indexed without a maximum, as releases up to 0.8.0 did, and then split. `--limits` lists other maximums to try, largest
 * first. It uses the index alone, so a search does not load its hits. All times are CPU times. Linux only.
 */
import { rmSync } from 'node:fs'
import { account, append, random, remove, sealer } from '../../node-core/library/search/index.fixture.ts'
import { searchIndex } from '../../node-core/library/search/matching/search.ts'
import { mergeOnce } from '../../node-core/library/search/merge/merge.ts'
import { defaultMergePolicy, type MergePolicy } from '../../node-core/library/search/merge/merge-plan.ts'
import { BlockCache } from '../../node-core/library/search/segments/cache.ts'
import { selectLive } from '../../node-core/library/search/tables.ts'
import { parseQuery } from '../../node-core/text/search/query.ts'
import { openStore } from '../kit/store/sqlite.ts'
import { seededChoices, zipfOf } from './kit/chance.ts'
import { runFolder } from './kit/exports.ts'
import { median, printFigures, rounded, say } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { bytesWrittenBy } from './kit/stored.ts'

const MESSAGES = 10
const WORDS = 80
/** The same batch size as an import. */
const CHATS_PER_BATCH = 80
/** The same cache size as the search thread. */
const CACHE_BYTES = 64 << 20
const NO_MAXIMUM = 2 ** 30
const TARGET_RATIO = 1.2

const { size, seed, rounds, textOf } = readOptions({ size: 50_000, seed: 1, rounds: 30 }, [], ['limits'])
const choose = seededChoices(seed)
const letter = (): string => String.fromCharCode(97 + Math.floor(26 * choose() ** 1.5))
const vocabulary = Array.from({ length: 200_000 }, (_, rank) =>
  Array.from({ length: 2 + Math.log2(rank + 2) / 2.5 }, letter).join(''),
)
const rank = zipfOf(vocabulary.length, choose)
const word = (): string => vocabulary[rank()] ?? ''
/** People search for the rarer words. */
const topic = (): string => vocabulary[Math.floor(100 * 500 ** choose())] ?? ''
const queries = Object.entries({
  word: topic,
  question: () => [word(), word(), topic(), topic()].join(' '),
  prefix: () => `${topic().slice(0, 3)}*`,
  typo: () => `${topic()}zz`,
}).map(([kind, make]) => ({ kind, texts: Array.from({ length: rounds }, make) }))

const folder = await runFolder('segments')
const storage = await openStore(folder)

async function costOf(work: () => Promise<unknown>) {
  const [cpu, written] = [process.cpuUsage(), bytesWrittenBy(process.pid)]
  await work()
  const { user, system } = process.cpuUsage(cpu)
  return { ms: rounded((user + system) / 1000), megabytes: rounded((bytesWrittenBy(process.pid) - written) / 1e6) }
}
async function merge(policy: Partial<MergePolicy>): Promise<void> {
  while (await mergeOnce(storage, account, sealer, random, policy, new AbortController().signal));
}

let deleted = 0
async function measure(maxDocuments: number) {
  const split = await costOf(() => merge({ maxDocuments }).then(() => storage.shrink()))
  const index = searchIndex({ reader: storage, sealer, account, cache: new BlockCache(CACHE_BYTES) })
  const searchMs: Record<string, number> = {}
  for (const { kind, texts } of queries) {
    const times: number[] = []
    for (const text of texts) times.push((await costOf(() => index.conversations(parseQuery(text), { limit: 20 }))).ms)
    searchMs[kind] = median(times)
  }
  const deletion = await costOf(async () => {
    await remove(storage, ++deleted, 'all')
    await merge({ maxDocuments, purge: true })
    await storage.shrink()
  })
  const figures = { maxDocuments, segments: (await storage.all(selectLive, [account])).length, split, deletion, searchMs }
  say(JSON.stringify(figures))
  return figures
}

try {
  for (let first = 1; first <= size; first += CHATS_PER_BATCH) {
    const documents = Array.from({ length: Math.min(CHATS_PER_BATCH, size + 1 - first) * MESSAGES }, (_, n) => ({
      conversation: first + Math.floor(n / MESSAGES),
      ordinal: n % MESSAGES,
      time: 1_600_000_000 + first,
      role: n % 2,
      text: Array.from({ length: WORDS }, word).join(' '),
    }))
    await append(storage, documents)
  }
  const before = await measure(NO_MAXIMUM)
  const all = [before]
  for (const limit of textOf('limits')?.split(',').map(Number) ?? [defaultMergePolicy.maxDocuments])
    all.push(await measure(limit))
  const sum = ({ searchMs } = before): number => Object.values(searchMs).reduce((a, b) => a + b)
  printFigures({
    name: 'segment-size',
    size,
    unit: 'CPU ms for one search of each kind, against the index without a maximum',
    ours: sum(all.at(-1)),
    limit: sum(before),
    target: `≤ ${TARGET_RATIO}×`,
    ok: sum(all.at(-1)) <= TARGET_RATIO * sum(before),
    details: { all },
  })
} finally {
  await storage[Symbol.asyncDispose]()
  rmSync(folder, { recursive: true })
}
