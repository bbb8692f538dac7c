/**
 * How often a query, typed as it stands, finds the conversation that answers it. The baselines are FTS5 by message and by
 * conversation, with Porter's stemmer, the words joined by OR, and bm25.
 *
 * `SEARCH_DATA` names a folder with one of the sets of `kit/search-sets.ts`. `--size` is the number of queries. `--unseen` asks
 * only every second one: the others were used to choose the ranking. `--program` measures another build, by message only.
 * If `VIVIM_MODELS_DIR` has the search model, search by meaning is measured too. `--keep FOLDER` keeps the store, with its vectors,
 * for the next run.
 */
import { existsSync } from 'node:fs'
import { rm, writeFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import Database from 'better-sqlite3'
import { z } from 'zod'
import { digestOf } from '../../node-core/library/imports/formats/shared/linear.ts'
import { runFolder } from './kit/exports.ts'
import { printFigures, rounded } from './kit/figures.ts'
import { importInto } from './kit/importing.ts'
import { readOptions } from './kit/options.ts'
import { readSearchSet } from './kit/search-sets.ts'
import { serve } from './kit/served.ts'

const HITS = 50
const TOP = 5
const page = z.object({
  items: z.array(z.object({ conversation: z.object({ id: z.string() }), meaning: z.boolean().optional() })),
  meaning: z.object({ state: z.string() }).optional(),
})

/** Returns the hits, best first, by the id that their conversation has in the set. */
type Found = { id: string; meaning?: boolean | undefined }
type Engine = (question: string) => Promise<Found[]> | Found[]

const { size, has, textOf } = readOptions({ size: 300, seed: 1, rounds: 1 }, ['unseen'], ['program', 'keep'])
const data = process.env['SEARCH_DATA']
if (!data) throw new Error('Set SEARCH_DATA to a folder of data. docs/reference/benchmarks.md says where the sets are published.')
const { conversations, isSessions, ...set } = await readSearchSet(data)
const questions = set.questions.filter((_, at) => !has('unseen') || at % 2 === 1)
const count = Math.min(size, questions.length)
const asked = Array.from({ length: count }, (_, index) => questions[Math.floor((index * questions.length) / count)] ?? []).flat()

function fts5(rows: { id: string; text: string }[]): Engine {
  const db = new Database(':memory:')
  db.exec("CREATE VIRTUAL TABLE texts USING fts5(id UNINDEXED, text, tokenize = 'porter')")
  const insert = db.prepare('INSERT INTO texts VALUES (@id, @text)')
  for (const row of rows) insert.run(row)
  const select = db.prepare<[string], Found>(`SELECT id FROM texts WHERE texts MATCH ? ORDER BY rank LIMIT ${HITS}`)
  return (question) => select.all(Array.from(question.matchAll(/[\p{L}\p{N}]+/gu), ([word]) => `"${word}"`).join(' OR '))
}

const percent = (all: readonly boolean[]): number => rounded((100 * all.filter(Boolean).length) / all.length)

/** The percentage of questions whose answer is in the first conversation, and in the first five. Also by kind, if the set has kinds. */
async function score(engine: Engine) {
  const results = []
  for (const { text, answeredIn, kind } of asked) {
    const found = await engine(text)
    const place = [...new Set(found.map(({ id }) => id))].findIndex((id) => answeredIn.includes(id))
    results.push({
      kind,
      isAnswered: answeredIn.length > 0,
      place: place < 0 ? Infinity : place,
      byMeaning: found.some(({ meaning }) => meaning),
    })
  }
  const figures = (some: readonly { place: number }[]) => ({
    first: percent(some.map(({ place }) => place === 0)),
    top: percent(some.map(({ place }) => place < TOP)),
  })
  const kinds = [...Map.groupBy(results, ({ kind }) => kind)].flatMap(([kind, some]) => {
    const ofKind = some[0]?.isAnswered ? figures(some) : { showsMeaning: percent(some.map(({ byMeaning }) => byMeaning)) }
    return kind ? [{ kind, queries: some.length, ...ofKind }] : []
  })
  return { ...figures(results.filter(({ isAnswered }) => isAnswered)), ...(kinds.length > 0 && { kinds }) }
}

const folder = resolve(textOf('keep') ?? (await runFolder('search-quality')))
const isImported = existsSync(join(folder, 'data'))
await using running = new AsyncDisposableStack()
if (!textOf('keep')) running.defer(() => rm(folder, { recursive: true, force: true }))
const node = running.adopt(await serve(folder, [], undefined, textOf('program')), (served) => served.stop())
if (!isImported) {
  if (!isSessions) await writeFile(join(folder, 'conversations.json'), JSON.stringify(conversations))
  await importInto(node, isSessions ? resolve(data) : join(folder, 'conversations.json'))
}

const read = async (path: string): Promise<unknown> => JSON.parse((await node.local('GET', `/api/v1/${path}`)).body.toString())
/** A session's key is its id. A chat's key has the digest of its id after a slash. */
const byDigest = new Map(conversations.map(({ id }) => [digestOf(id), id]))
const idOf = (key: string): string => byDigest.get(key.split('/')[1] ?? '') ?? key
const keys = new Map<string, string>()
const vivim =
  (more: Record<string, string>): Engine =>
  async (q) => {
    const query = new URLSearchParams({ q, prefix: 'false', nearest: 'true', limit: String(HITS), ...more })
    const { items } = page.parse(await read(`search?${query}`))
    for (const { id } of items.map(({ conversation }) => conversation))
      if (!keys.has(id)) keys.set(id, idOf(z.object({ key: z.string() }).parse(await read(`conversations/${id}`)).key))
    return items.map(({ conversation: { id }, meaning }) => ({ id: keys.get(id) ?? id, meaning }))
  }
/** Waits for the vectors. False without the model. */
async function hasVectors(): Promise<boolean> {
  for (;;) {
    const state = page.parse(await read('search?q=ready&meaning=true&limit=1')).meaning?.state
    if (state !== 'indexing') return state === 'ready'
    await setTimeout(10_000)
  }
}
const perConversation = { perConversation: 'true', limit: String(TOP) }
const withMeaning =
  !textOf('program') && (await hasVectors())
    ? {
        ours: await score(vivim({ ...perConversation, meaning: 'true' })),
        oursByMessage: await score(vivim({ meaning: 'true' })),
      }
    : undefined
const oursByMessage = await score(vivim({}))
const ours = textOf('program') ? oursByMessage : await score(vivim(perConversation))
const byMessage = await score(
  fts5(conversations.flatMap(({ id, messages }) => messages.map(({ content }) => ({ id, text: content })))),
)
const byConversation = await score(
  fts5(conversations.map(({ id, messages }) => ({ id, text: messages.map(({ content }) => content).join('\n') }))),
)

printFigures({
  name: 'search-quality',
  size: count,
  unit: `% of questions answered in the first ${TOP} conversations`,
  ours: ours.top,
  limit: byConversation.top,
  target: 'none: do not tune search for these data sets',
  ok: true,
  details: {
    conversations: conversations.length,
    questions: questions.length,
    withMeaning,
    ours,
    oursByMessage,
    byMessage,
    byConversation,
  },
})
