/**
 * Imports Codex CLI sessions. A thread may span several files. The layouts, newest first: JSONL of `{timestamp, type, payload}`; JSONL of bare
 * items after an `{id, timestamp, instructions}` header; one `{session, items}` object.
 */

import type { Conversation, Json, JsonObject } from '../../../../contract/content.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import { MAX_ANCESTORS, rolloutIds } from '../../../../text/rollout-names.ts'
import { byNewest } from '../../reading/export-file.ts'
import { jsonElements } from '../../reading/json.ts'
import { baseName, headText } from '../detect.ts'
import { brokenLine, damaged, jsonLines } from '../documents.ts'
import { arr, obj, text } from '../fields.ts'
import type { ExportFile, ExportSource, Format, FormatContext, ImportItem, Links } from '../format.ts'
import { anyHead, candidates, fileStem, lineShapes, shapeOf } from '../heads.ts'
import { put } from '../message-builders.ts'
import { type SessionLink, withSubagents } from '../shared/subagents.ts'
import { unknownIn } from '../shared/unknown.ts'
import { addGoalPrompts } from './goals.ts'
import { lineLinks } from './line-links.ts'
import { codexSession, type Rollout } from './session.ts'
import { joinRollouts } from './thread.ts'

const envelopes = new Set(['session_meta', 'response_item', 'event_msg', 'turn_context', 'compacted'])
const isLines = (head: string) =>
  lineShapes(head, 8).some(
    (shape, index) =>
      (shape.has('payload') && envelopes.has(shape.get('type') ?? '')) ||
      shape.has('record_type') ||
      (index === 0 && shape.has('id') && shape.has('timestamp') && shape.has('instructions') && !shape.has('type')),
  )
const isObject = (head: string) => {
  const shape = shapeOf(head)
  return shape.has('session.id') && shape.has('items')
}
const named = /^rollout-.*\.jsonl?$/i
const INDEX = 'session_index.jsonl'

export const codex: Format = {
  source: 'codex',
  name: 'codex',
  titleFromPrompt: true,
  sessions: { index: INDEX, hasHeader: true, linksOf, lineLinks: () => lineLinks },
  async detect(source) {
    if (await anyHead(candidates(source, '.jsonl', '.json'), (head) => isLines(head) || isObject(head))) return 1
    return source.files.some(({ path }) => named.test(baseName(path))) ? 0.4 : 0
  },

  async *read(source, context) {
    const titles = await threadNames(source, context)
    const threads = new Map<string, SessionLink & { files: ExportFile[] }>()
    const byId = new Map<string, HistoryFile>()
    const links = new Map<ExportFile, HistoryFile>()
    for (const file of candidates(source, '.jsonl', '.json')) {
      const head = await headText(file)
      if (isLines(head) || isObject(head) || named.test(baseName(file.path))) {
        const { id = file.path, parent, base, baseEnd } = threadIn(head)
        const link = { file, thread: id, base, baseEnd: Number(baseEnd) }
        links.set(file, link)
        // A renamed file is found by its thread's id, which stands for the thread's earliest file.
        const name = rolloutIds(file.path)?.file ?? id
        if (!byId.has(name) || (link.baseEnd || 0) < (byId.get(name)?.baseEnd || 0)) byId.set(name, link)
        threads.getOrInsert(id, { id, parent, ref: file.path, files: [] }).files.push(file)
      } else if (source.files.length === 1) yield { type: 'unreadable', ref: file.path, reason: importReason('no-session') }
    }
    const { mains = [], subagents = [] } = Object.groupBy(threads.values(), ({ parent }) => (parent ? 'subagents' : 'mains'))
    /** The complete session that is being read, and its files. */
    let session: { conversation: Conversation; files: ExportFile[] } | undefined
    const items = withSubagents(
      [...mains.sort((a, b) => byNewest(a.files.at(-1), b.files.at(-1))), ...subagents],
      async function* ({ files, parent }, main) {
        const rollouts: Rollout[] = []
        for (const file of files) {
          try {
            const rollout = yield* readFile(file, context)
            if (rollout) rollouts.push(rollout)
          } catch (error) {
            yield damaged(source.files.length === 1, error)
          }
        }
        const own = main ? [] : files.flatMap((file) => links.get(file) ?? [])
        const conversation = await joinRollouts(rollouts, await readAncestors(own, byId, context), main, context)
        if (conversation) put(conversation, 'title', titles.get(conversation.key))
        if (conversation && !main) addGoalPrompts(conversation)
        if (main) session?.files.push(...files)
        else if (conversation && !parent && !unknownIn(conversation)?.missingHistory)
          session = { conversation, files: [...files] }
        return conversation
      },
      context,
    )
    for await (const item of items) {
      yield item.type === 'conversation' && item.conversation === session?.conversation ? { ...item, files: session.files } : item
      if (item.type === 'conversation') session = undefined
    }
  },
}

/** A file needs the others of its thread, its parent, and the history that it continues. */
async function linksOf(file: ExportFile): Promise<Links> {
  if (!/\.jsonl?$/i.test(file.path)) return { has: [], needs: [] }
  const { id, parent, main, base } = threadIn(await headText(file))
  const has = [id, rolloutIds(file.path)?.file].filter((key) => key !== undefined)
  return { has, needs: [...has, parent, main, base].filter((key) => key !== undefined) }
}

/** A file, and the file whose history before position `baseEnd` precedes it. */
interface HistoryFile {
  file: ExportFile
  thread: string
  base: string | undefined
  baseEnd: number
}

/** The history that a fork inherits, oldest first. It stops at a missing or damaged file, and at a cycle. */
async function readAncestors(
  own: readonly HistoryFile[],
  byId: ReadonlyMap<string, HistoryFile>,
  context: FormatContext,
): Promise<Rollout[]> {
  const baseOf = (link: HistoryFile | undefined): HistoryFile | undefined => byId.get(link?.base ?? '')
  // A fork that was rewound to before its start has a second link, to less of the same history.
  let [child] = own.filter((link) => (baseOf(link) ?? link).thread !== link.thread).sort((a, b) => b.baseEnd - a.baseEnd)
  const seen = new Set(own)
  const ancestors: Rollout[] = []
  let until = Number.POSITIVE_INFINITY
  for (let base = baseOf(child); child && base && !seen.has(base); child = base, base = baseOf(base)) {
    if (ancestors.length === MAX_ANCESTORS || !(child.baseEnd > 0)) break
    seen.add(base)
    until = Math.min(until, child.baseEnd)
    // Faults in the file are reported with its own thread.
    const reading = readFile(base.file, context, until)
    try {
      let step = await reading.next()
      while (!step.done) step = await reading.next()
      if (!step.value) break
      ancestors.unshift(step.value)
    } catch (error) {
      damaged(false, error)
      break
    }
  }
  return ancestors
}

/**
 * The ids in a rollout's first line: its thread, the file that it continues or was forked from and, for a subagent, the thread
 * that started it and the main thread.
 */
export function threadIn(head: string): Record<'id' | 'parent' | 'main' | 'base' | 'baseEnd', string | undefined> {
  const [shape] = lineShapes(head, 1)
  const field = (path: string): string | undefined => {
    const value = shape?.get('type') === 'session_meta' ? shape.get(`payload.${path}`) : undefined
    return value === 'null' ? undefined : text(value)
  }
  const id = field('id')
  const isSubagent = field('thread_source') === 'subagent' || shape?.has('payload.source.subagent')
  const parent = isSubagent
    ? (field('source.subagent.thread_spawn.parent_thread_id') ?? field('parent_thread_id') ?? field('forked_from_id'))
    : undefined
  const main = parent && field('session_id') !== id ? (field('session_id') ?? parent) : parent
  return { id, parent, main, base: field('history_base.thread_id'), baseEnd: field('history_base.end_ordinal_exclusive') }
}

async function* readFile(
  file: ExportFile,
  context: FormatContext,
  until?: number,
): AsyncGenerator<ImportItem, Rollout | undefined> {
  const head = await headText(file)
  const old = !isLines(head) && isObject(head)
  const session = codexSession(context, fileStem(file.path), until)
  if (old) {
    for await (const element of jsonElements(file, { signal: context.signal })) {
      if ('error' in element) yield { type: 'unreadable', ref: file.path, reason: element.error }
      else await addObject(session, obj(element.value) ?? {})
    }
  } else {
    for await (const line of jsonLines(file, context.signal, context.onLineOf?.(file))) {
      if ('value' in line) await session.add(line.number, line.value)
      else {
        // A killed session ends in a truncated line. Preserve its text.
        if (line.text !== undefined) session.keep({ line: line.number, text: line.text })
        yield brokenLine(file, line)
      }
    }
  }
  return session.finish()
}

async function addObject(session: ReturnType<typeof codexSession>, value: JsonObject): Promise<void> {
  await session.add(0, { type: 'session_meta', payload: value['session'] ?? {} })
  for (const [index, item] of (arr(value['items']) ?? []).entries()) await session.add(index + 1, item)
}

/** Reads titles from `session_index.jsonl`. Later lines override earlier ones. */
async function threadNames(source: ExportSource, { signal }: FormatContext): Promise<ReadonlyMap<string, string>> {
  const names = new Map<string, string>()
  for (const file of source.files) {
    if (baseName(file.path) !== INDEX) continue
    for await (const line of jsonLines(file, signal)) {
      const entry: Json | undefined = 'value' in line ? line.value : undefined
      const [id, name] = [text(obj(entry)?.['id']), text(obj(entry)?.['thread_name'])]
      if (id && name) names.set(id, name)
    }
  }
  return names
}
