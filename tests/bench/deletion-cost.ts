/**
 * What deletions, and the background work after an import, cost a node with `--size` generated chats and a node with ten times as
 * many. No assistant is set up. `--short` uses chats of four short messages, which import much faster. A deletion includes its purge.
 * The cost rightly grows until the index's segments are full, so its growth is judged only from `--size 5000`. Linux only.
 */
import { mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { defaultMergePolicy } from '../../node-core/library/search/merge/merge-plan.ts'
import { lookInto } from '../kit/store/opened-store.ts'
import { seededChoices, zipfOf } from './kit/chance.ts'
import { generatedExport, runFolder } from './kit/exports.ts'
import { printFigures, rounded, say } from './kit/figures.ts'
import { cpuOf, diskBytes } from './kit/following.ts'
import { conversationIds, importInto } from './kit/importing.ts'
import { readOptions } from './kit/options.ts'
import { type Served, serve } from './kit/served.ts'
import { afterIdleWork, bytesWrittenBy, quiet } from './kit/stored.ts'

const targets = { growth: 1.5, afterImport: 0.15, segment: defaultMergePolicy.maxDocuments }
/** A library of this many chats consists mostly of full segments. */
const GROWTH_FROM = 5000
const { size, seed, rounds, has } = readOptions({ size: 5000, seed: 7, rounds: 3 }, ['short'])

function shortExport(chats: number, path: string): string {
  const rank = zipfOf(50_000, seededChoices(seed))
  const text = (words: number): string => Array.from({ length: words }, () => `w${rank().toString(36)}`).join(' ')
  const all = Array.from({ length: chats }, (_, chat) => {
    const time = new Date(Date.UTC(2025, 0, 1, 0, chat)).toISOString()
    const messages = ['human', 'assistant', 'human', 'assistant'].map((sender, n) => ({
      uuid: `${chat}-${n}`,
      sender,
      created_at: time,
      content: [{ type: 'text', text: text(20) }],
    }))
    return { uuid: `${chat}`, name: text(3), created_at: time, updated_at: time, chat_messages: messages }
  })
  writeFileSync(path, JSON.stringify(all))
  return path
}

async function costOf({ pid }: Served, work: () => Promise<unknown>) {
  const [cpu, written] = [cpuOf(pid), bytesWrittenBy(pid)]
  await work()
  return { ms: Math.round((cpuOf(pid) - cpu) * 1000), megabytes: rounded((bytesWrittenBy(pid) - written) / 1e6) }
}
async function call(node: Served, ...request: Parameters<Served['local']>): Promise<void> {
  const { status, body } = await node.local(...request)
  if (status >= 300) throw new Error(`${request[1]} failed: ${body}`)
}

/** One request after another, as the app deletes a selection. */
async function deleteAll(node: Served, data: string, ids: readonly string[]): Promise<void> {
  for (const id of ids) await call(node, 'DELETE', `/api/v1/conversations/${id}`)
  const db = lookInto(data)
  const unpurged = db.prepare(`SELECT 1 FROM event WHERE type = 'library.conversation-deleted'
    AND position > coalesce((SELECT position FROM follower WHERE name = 'eraser'), 0)`)
  while (unpurged.get()) await setTimeout(200)
  db.close()
  await quiet(node)
}

function largestSegment(data: string): number {
  const db = lookInto(data)
  const documents = db.prepare('SELECT max(documents) FROM search_segment').pluck().get()
  db.close()
  return Number(documents)
}

async function measure(chats: number) {
  using cleanup = new DisposableStack()
  const folder = cleanup.adopt(await runFolder('deletion'), (path) => rmSync(path, { recursive: true }))
  const [data, backups] = [join(folder, 'data'), join(folder, 'backups')]
  mkdirSync(backups)
  const file = has('short')
    ? shortExport(chats, join(folder, 'conversations.json'))
    : (await generatedExport({ conversations: chats }, seed)).path
  const node = await serve(folder)
  try {
    const imported = await costOf(node, () => importInto(node, file))
    const afterImport = await costOf(node, () => afterIdleWork(node))
    const storeMegabytes = rounded(statSync(join(data, 'store.db')).size / 1e6)
    const segment = largestSegment(data)
    const ids = await conversationIds(node, chats)
    const selection = ids.splice(0, Math.min(100, chats / 2))
    const deleteOne = (at: number) => costOf(node, () => deleteAll(node, data, ids.splice(Math.floor(at * ids.length), 1)))
    // The first deletion also gives back the pages that the import's merges have freed.
    const deleteFirst = await deleteOne(0)
    const singles = []
    for (let round = 0; round < rounds; round++) singles.push(await deleteOne((round + 0.5) / rounds))
    await call(node, 'POST', '/api/v1/backups', { path: backups })
    const backedUp = diskBytes(backups)
    await deleteOne(0.3)
    await call(node, 'POST', '/api/v1/backups', { path: backups })
    const figures = {
      chats,
      storeMegabytes,
      largestSegment: segment,
      imported,
      afterImport: { ...afterImport, ofImport: rounded(afterImport.ms / imported.ms) },
      deleteFirst,
      // The cost depends on the size of the segment that holds the chat, so this is the worst.
      deleteOne: singles.reduce((a, b) => (b.megabytes > a.megabytes ? b : a)),
      nextBackupMegabytes: rounded((diskBytes(backups) - backedUp) / 1e6),
      deleteHundred: await costOf(node, () => deleteAll(node, data, selection)),
    }
    say(JSON.stringify({ ...figures, singles }))
    return figures
  } finally {
    await node.stop()
  }
}

const [small, large] = [await measure(size), await measure(10 * size)]
const judgesGrowth = size >= GROWTH_FROM
const growth = judgesGrowth ? `≤ ${targets.growth}×` : `not judged below --size ${GROWTH_FROM}`
printFigures({
  name: 'deletion-cost',
  size,
  unit: 'MB written to delete one chat in the larger library, against the smaller',
  ours: large.deleteOne.megabytes,
  limit: small.deleteOne.megabytes,
  target: `${growth}; segments of ≤ ${targets.segment} texts; the work after the larger import ≤ ${targets.afterImport}× its CPU time`,
  ok:
    (!judgesGrowth || large.deleteOne.megabytes <= targets.growth * small.deleteOne.megabytes) &&
    large.largestSegment <= targets.segment &&
    large.afterImport.ofImport <= targets.afterImport,
  details: { small, large },
})
