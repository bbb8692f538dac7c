/**
 * Builds a conversation from Claude Code lines. Lines sharing a `message.id` become one message. Tool results arrive with
 * the user role and are moved into the message that made the call. Keep `line-links.ts` in step with this file.
 */

import type { Conversation, Json, JsonObject, Message } from '../../../../contract/content.ts'
import { baseName } from '../detect.ts'
import { attachment } from '../embedded.ts'
import { type Fields, nonEmptyObject, obj, str, text, time, unmappedFields } from '../fields.ts'
import type { ExportFile, FormatContext } from '../format.ts'
import { keepLeftovers } from '../leftover.ts'
import { projectAt, put } from '../message-builders.ts'
import { separateInjected } from '../shared/injected.ts'
import { addUnknown, noteUnknown } from '../shared/unknown.ts'
import { attributeTo } from '../speakers.ts'
import { type AgentThread, createAgentThreads } from './agent-threads.ts'
import { claudeCodePrompts, unwrapRelayed } from './authors.ts'
import { blocksOf, readBlock, readResult } from './blocks.ts'
import { isKnownLine, mentionedPicture, replayOf, type SeenLine, unqueued } from './lines.ts'
import { sessionTitles, trackSessionMetadata } from './metadata.ts'
import { promptQueue } from './queue.ts'

export interface ClaudeCodeSession {
  /** Adds a line from the session file or from the file of subagent `agent`. */
  add(number: number, value: Json, agent?: string): Promise<void>
  /** Preserves unparseable input with the conversation. */
  keep(raw: Json): void
  /** Attaches the file holding the large result of tool call `call`. */
  output(call: string, file: ExportFile): Promise<void>
  /** Returns the conversation, or undefined if it has no messages. `summaries` is keyed by leaf message id. */
  finish(summaries: ReadonlyMap<string, string>): Promise<Conversation | undefined>
}

export function claudeCodeSession(context: FormatContext, stem: string): ClaudeCodeSession {
  const strands = createAgentThreads()
  const { byLine } = strands
  /** Content by line id, to distinguish duplicate lines from id collisions. */
  const known = new Map<string, Json>()
  const calls = new Map<string, Message>()
  const facts = trackSessionMetadata()
  const titles = sessionTitles()
  const seen = new Map<string, SeenLine>()
  const kept: Json[] = []
  const unknown: Json[] = []
  /** The ids of the lines before the first message, and whether the first of all has a parent elsewhere. */
  const leading = new Set<Json | undefined>()
  let missingHistory = false
  const queue = promptQueue()
  const progress = new Map<string, number>()
  /** Each message's raw content, labelled by line number. */
  const raws = new Map<Message, [path: string, raw: JsonObject][]>()
  const notes = new Map<Message, Json[]>()
  let sessionId: string | undefined
  let began: number | undefined
  let ended: number | undefined
  /** The latest timestamp and the number of undated lines. Both only grow, because sessions are append-only. */
  let newest = 0
  let undated = 0

  /** Attaches a non-message line to the preceding message. */
  const note = (raw: Json, message: Message | undefined): void => {
    if (!message) return void kept.push(raw)
    const list = notes.get(message)
    if (list) return void list.push(raw)
    notes.set(message, [raw])
  }

  const addAnswer = async (number: number, line: JsonObject, raw: JsonObject, strand: AgentThread): Promise<Message> => {
    const id = text(raw['id'])
    const open = id === undefined ? undefined : strand.answers.get(id)
    const message = open ?? strands.begin(number, line, 'assistant', strand)
    if (id !== undefined) strand.answers.set(id, message)
    const model = text(raw['model'])
    if (model !== '<synthetic>') put(message, 'model', model)
    const left = await addBlocks(message, raw)
    // Errors, limits and “No response requested.”
    if (model === '<synthetic>' || line['isApiErrorMessage'] === true) attributeTo('program', message)
    const uuid = text(line['uuid'])
    if (open && uuid) note({ uuid, ...(line['timestamp'] === undefined ? {} : { timestamp: line['timestamp'] }) }, message)
    // Every line of a response has `usage`. The last value is the total.
    extend(message, { ...facts.of(line), ...left, ...(id === undefined || id === message.id ? {} : { messageId: id }) })
    return message
  }

  const addBlocks = async (message: Message, raw: JsonObject, only?: readonly Json[]): Promise<JsonObject | undefined> => {
    const blocks = only ?? blocksOf(raw['content'])
    if (!blocks) message.parts.push({ type: 'unknown', kind: 'message', raw })
    for (const block of blocks ?? []) {
      const left = await readBlock(block, message.parts, context)
      if (left) note(left, message)
      const part = message.parts.at(-1)
      if (part?.type !== 'tool-call') continue
      if (part.id) calls.set(part.id, message)
      const prompt = text(obj(part.input)?.['prompt'])
      if (prompt) strands.prompts.set(prompt, message)
    }
    return unmappedFields(raw, blocks ? messageFields : new Set(Object.keys(raw)))
  }

  const addTurn = async (number: number, line: JsonObject, raw: JsonObject, strand: AgentThread): Promise<Message> => {
    const blocks = blocksOf(raw['content'])
    const others: Json[] = []
    const lost: JsonObject[] = []
    let target: Message | undefined
    let beside: JsonObject = { ...facts.of(line), ...pick(line, ['uuid', 'timestamp', 'toolUseResult']) }
    for (const block of blocks ?? []) {
      const result = obj(block)
      if (result?.['type'] !== 'tool_result') others.push(block)
      else {
        const caller = calls.get(text(result['tool_use_id']) ?? '')
        if (!caller) lost.push(result)
        else {
          caller.parts.push(...(await readResult(result, beside, context)))
          beside = {}
          target = caller
          const agent = text(obj(line['toolUseResult'])?.['agentId'])
          if (agent) strands.starts.set(agent, caller)
        }
      }
    }
    if (target && others.length === 0 && lost.length === 0) return target
    const message = strands.begin(number, line, lost.length > 0 && others.length === 0 ? 'tool' : 'user', strand)
    const left = await addBlocks(message, raw, blocks && others)
    for (const result of lost) message.parts.push(...(await readResult(result, beside, context)))
    const { uuid: _, timestamp: __, ...unsaid } = target || lost.length > 0 ? {} : beside
    extend(message, { ...unsaid, ...left })
    return message
  }

  const addMessage = async (number: number, line: JsonObject, strand: AgentThread): Promise<Message | undefined> => {
    const uuid = text(line['uuid'])
    const content = line['message'] ?? line['content'] ?? null
    if (uuid !== undefined && known.has(uuid) && JSON.stringify(known.get(uuid)) === JSON.stringify(content)) return undefined
    const original = byLine.get(replayOf(seen, line, strand.agent) ?? '')
    if (original && uuid) return void byLine.set(uuid, original)
    if (uuid !== undefined) known.set(uuid, content)
    const raw: JsonObject = obj(content) ?? { content }
    if (line['type'] === 'assistant') return await addAnswer(number, line, raw, strand)
    if (line['type'] === 'user') return await addTurn(number, line, raw, strand)
    const message = strands.begin(number, line, 'system', strand)
    await addBlocks(message, raw)
    extend(message, facts.of(line))
    return message
  }

  return {
    keep: (raw) => void kept.push(raw),

    async add(number, value, agent) {
      const written = obj(value)
      if (!written) return void kept.push(value)
      const line = unqueued(written)
      const when = time(line['timestamp'])
      if (when === undefined) undated++
      else if (when > newest) newest = when
      if (titles.add(line)) return
      const type = str(line['type'])
      const strand = strands.of(agent ?? (line['isSidechain'] === true ? (text(line['agentId']) ?? 'sidechain') : undefined))
      const uuid = text(line['uuid'])
      const isMessage =
        ((type === 'user' || type === 'assistant') && line['message'] !== undefined) ||
        (type === 'system' && text(line['content']))
      if (uuid && strand.agent === undefined && !strand.last) {
        const link = line['parentUuid'] ?? line['logicalParentUuid']
        missingHistory ||= Boolean(link) && !leading.has(link)
        leading.add(uuid)
      }
      strands.followRetry(line, strand)
      if (!isMessage) {
        if (!isKnownLine(line)) unknown.push(line)
        const above = byLine.get(text(line['parentUuid']) ?? '') ?? strand.last
        if (type === 'queue-operation' && strand.agent === undefined) queue.add(line, strand.last)
        if (uuid && above) byLine.set(uuid, above)
        const picture = above?.role === 'user' ? mentionedPicture(line) : undefined
        if (above && picture) return void (await readBlock(picture, above.parts, context))
        // Progress lines duplicate tool results and subagent transcripts, so they are only counted.
        if (type !== 'progress') note(line, strand.last)
        else {
          const kind = str(obj(line['data'])?.['type']) ?? 'progress'
          progress.set(kind, (progress.get(kind) ?? 0) + 1)
        }
        return
      }
      if (when !== undefined) {
        began = Math.min(began ?? when, when)
        ended = Math.max(ended ?? when, when)
      }
      if (agent === undefined) sessionId = text(line['sessionId']) ?? sessionId
      const message = await addMessage(number, line, strand)
      if (message && uuid) byLine.set(uuid, message)
      // After `push`, an array has room for 16 more items. Most messages have one part.
      if (message?.parts.length === 1) message.parts = message.parts.slice()
      const content = obj(line['message'])?.['content']
      if (!message || typeof content !== 'object' || isPlain(content)) return
      const raw: [string, JsonObject] = [agent === undefined ? `line ${number}` : `${agent} line ${number}`, { content }]
      raws.getOrInsert(message, []).push(raw)
    },

    async output(call, file) {
      const message = calls.get(call)
      const made = await attachment(`tool-results/${baseName(file.path)}`, {}, file, context)
      const at = message?.parts.findLastIndex((part) => part.type === 'tool-result' && part.id === call) ?? -1
      if (message) message.parts.splice(at < 0 ? message.parts.length : at + 1, 0, made)
      else kept.push({ file: made.pointer, blob: made.blob ?? null })
    },

    async finish(summaries) {
      // Release what only reading needed.
      for (const index of [known, seen, calls]) index.clear()
      const { messages, current } = strands.settle()
      if (messages.length === 0) return undefined
      for (const [message, list] of notes) extend(message, { lines: list })
      for (const [message, lines] of raws) keepLeftovers(message, lines, none)
      const isId = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i.test(stem)
      const key = isId ? stem : /^agent-/i.test(stem) && sessionId ? `${sessionId}/${stem}` : (sessionId ?? stem)
      const conversation: Conversation = { source: 'claude-code', key, messages }
      const title = titles.best((leaf) => byLine.has(leaf), summaries, byLine.keys())
      put(conversation, 'title', title)
      put(conversation, 'created', began)
      put(conversation, 'updated', ended)
      // Title changes have no timestamp, so the copy with more lines counts as newer.
      if (newest > 0) conversation.asOf = newest + undated
      put(conversation, 'current', current)
      const model = messages.findLast((message) => message.model !== undefined && message.author === undefined)?.model
      put(conversation, 'model', model)
      const { cwd, sessionId: first, ...others } = facts.first
      put(conversation, 'project', projectAt(cwd))
      const extra: Fields = { ...others }
      if (first !== undefined && first !== key) extra['sessionId'] = first
      if (titles.all.length > 0) extra['titles'] = titles.all
      if (kept.length > 0) extra['lines'] = kept
      if (progress.size > 0) extra['progress'] = Object.fromEntries(progress)
      put(conversation, 'extra', nonEmptyObject(extra))
      noteUnknown(conversation, unknown)
      addUnknown(conversation, { missingHistory })
      unwrapRelayed(conversation.messages)
      separateInjected(conversation, claudeCodePrompts(conversation))
      await queue.addMissing(conversation, context)
      return conversation
    },
  }
}

const none: ReadonlySet<string> = new Set()
const messageFields = new Set(['id', 'type', 'role', 'model', 'content'])

/** The fields that a block's part or note always takes over as they are. */
const plainFields: ReadonlyMap<Json | undefined, Readonly<Record<string, string>>> = new Map<string, Record<string, string>>([
  ['text', { text: 'string' }],
  ['thinking', { thinking: 'string', signature: 'string' }],
  ['tool_use', { id: 'string', name: 'string', input: 'object', caller: 'object' }],
  ['tool_result', { tool_use_id: 'string', content: 'string', is_error: 'boolean' }],
])

/** Whether the content leaves nothing over, which spares the search for it. */
const isPlain = (content: Json): boolean =>
  Array.isArray(content) &&
  content.every((block) => {
    const fields = obj(block) ?? {}
    const types = plainFields.get(fields['type'])
    return types && Object.keys(fields).every((name) => name === 'type' || typeof fields[name] === types[name])
  })

function extend(message: Message, more: JsonObject): void {
  if (Object.keys(more).length > 0) message.extra = { ...message.extra, ...more }
}

function pick(line: JsonObject, names: readonly string[]): JsonObject {
  const picked: Record<string, Json> = {}
  for (const name of names) {
    const value = line[name]
    if (value !== undefined && value !== null) picked[name] = value
  }
  return picked
}
