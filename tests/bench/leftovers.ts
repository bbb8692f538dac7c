/**
 * The share of chats in which an answer shows Markdown that the reader should have formatted. `--from` names a folder that has a
 * folder of exports for each language. `--print` lists each leftover with the text around it.
 */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { ConversationId, Cursor } from '../../node-core/contract/ids.ts'
import type { ExportSource } from '../../node-core/library/imports/formats/format.ts'
import { makeExport, openPath } from '../kit/exports/exports.ts'
import { type TestStore, testStore } from '../kit/store/store.ts'
import { printFigures, rounded, say } from './kit/figures.ts'
import { type Leftover, leftoversIn } from './kit/leftovers.ts'
import { readOptions } from './kit/options.ts'

const TARGET_PERCENT = 1
const { size, seed, has, textOf } = readOptions({ size: 100, seed: 1, rounds: 1 }, ['print'], ['from'])

async function all<T>(read: (cursor?: Cursor) => Promise<{ items: readonly T[]; next: Cursor | null }>): Promise<T[]> {
  const items: T[] = []
  for (let page = await read(); ; page = await read(page.next)) {
    items.push(...page.items)
    if (!page.next) return items
  }
}

async function leftoversOf(store: TestStore, conversation: ConversationId): Promise<Leftover[]> {
  const units = await all((cursor) => store.call('conversations.units', { conversation, cursor, limit: 200 }))
  return [...Map.groupBy(units, ({ message }) => message).values()]
    .filter(([first]) => first?.role === 'assistant' && !first.hidden && !first.folded)
    .flatMap(leftoversIn)
}

async function measure(language: string, sources: readonly ExportSource[]) {
  await using store = await testStore()
  for (const source of sources) await store.run(source)
  const chats = await all((cursor) => store.call('conversations.list', { cursor, limit: 200 }))
  const kinds: Record<string, number> = {}
  let affected = 0
  for (const { id, title } of chats) {
    const found = await leftoversOf(store, id)
    if (found.length > 0) affected++
    for (const [kind, [first]] of Map.groupBy(found, ({ kind }) => kind)) {
      kinds[kind] = (kinds[kind] ?? 0) + 1
      if (has('print')) say(JSON.stringify([language, title, kind, first?.near, first?.source]))
    }
  }
  return { language, chats: chats.length, affected, percent: rounded((100 * affected) / chats.length), kinds }
}

const exportsIn = (folder: string): Promise<ExportSource[]> =>
  Promise.all(readdirSync(folder).map(async (name) => ({ name, files: await openPath(join(folder, name), name) })))

const folder = textOf('from')
const languages = []
if (folder)
  for (const one of readdirSync(folder, { withFileTypes: true })) {
    if (one.isDirectory()) languages.push(await measure(one.name, await exportsIn(join(folder, one.name))))
  }
else languages.push(await measure('generated', [(await makeExport('chatgpt', { seed, conversations: size })).source]))
const worst = Math.max(...languages.map(({ percent }) => percent))
printFigures({
  name: 'leftovers',
  size: languages.reduce((sum, { chats }) => sum + chats, 0),
  unit: 'percent of chats with a leftover, in the worst language',
  ours: worst,
  limit: null,
  target: `< ${TARGET_PERCENT}% in each language`,
  ok: worst < TARGET_PERCENT,
  details: { languages },
})
