/**
 * Builds a conversation from Codex items. Reasoning, tool calls and results are merged into the current or next assistant
 * message. Line numbers serve as message ids within one file, which is stable because files are append-only.
 * Keep `line-links.ts` in step with this file.
 */

import type { Conversation, Json, JsonObject, Message, Role } from '../../../../contract/content.ts'
import { withoutInjected } from '../../../../text/injected.ts'
import { nonEmptyObject, num, obj, objects, str, text, time, unmappedFields } from '../fields.ts'
import type { FormatContext } from '../format.ts'
import { keepLeftovers } from '../leftover.ts'
import { emptyMessage, projectAt, put, uniqueIds } from '../message-builders.ts'
import { markInjected, separateInjected } from '../shared/injected.ts'
import { noteUnknown } from '../shared/unknown.ts'
import { speakerOf } from '../speakers.ts'
import { asyncMessageIn } from './async-messages.ts'
import { codexAdds } from './authors.ts'
import { copiedMessages, isCopiedTurn, startsTurn } from './copies.ts'
import { isKnownRecord } from './kinds.ts'
import { removeMarkup } from './markup.ts'
import { codexParts } from './parts.ts'

export interface CodexSession {
  /** Adds a line. Call in file order. */
  add(number: number, value: Json): Promise<void>
  /** Preserves unparseable input with the conversation. */
  keep(raw: Json): void
  /** Returns undefined if the file contained no session. */
  finish(): Rollout | undefined
}

/** One file of a thread. Its messages are not linked yet. */
export interface Rollout {
  conversation: Conversation
  meta: JsonObject
  /** Each message's position in the thread's history, which later files refer to. */
  ordinals: ReadonlyMap<Message, number>
  /** How many turns the person took back after a message, or before the first one for `undefined`. */
  rollbacks: ReadonlyMap<Message | undefined, number>
  /** Whether the file may start with a copy of another thread's history. */
  inherits: boolean
  /** The position after its last line. */
  end: number
}

/** Lines from position `until` on are skipped: a fork inherits only those before it. */
export function codexSession(context: FormatContext, stem: string, until = Number.POSITIVE_INFINITY): CodexSession {
  const messages: Message[] = []
  /** Events that may duplicate an item's text. `finish` drops the duplicates. */
  const echoes: { echo: string; raw: Json; under: Message | undefined }[] = []
  const unique = uniqueIds()
  const seen = new Set<string>()
  const kept: Json[] = []
  const unknown: Json[] = []
  const ordinals = new Map<Message, number>()
  const rollbacks = new Map<Message | undefined, number>()
  /** The prompts that Codex recorded as the person's input. */
  const prompts = new Set<string>()
  /** The last message that had only an event. A second event or an item may repeat it. */
  let sent: string | undefined
  let ordinal = 0
  let inherits = false
  /** In a turn that was copied from another program, Codex records that program's own text as input too. */
  let isCopying = false
  let title: string | undefined
  let meta: JsonObject | undefined
  let turn = ''
  let model: string | undefined
  let cwd: string | undefined
  let started: number | undefined
  let last: number | undefined

  const begin = (number: number, role: Role, at: number | undefined): Message => {
    const message = emptyMessage(unique(`line-${number}`), null, role)
    put(message, 'time', at)
    if (role === 'assistant') put(message, 'model', model)
    messages.push(message)
    ordinals.set(message, ordinal)
    return message
  }
  const notes = new Map<Message, Json[]>()
  const note = (raw: Json, message = messages.at(-1)): void => {
    if (!message) return void kept.push(raw)
    const list = notes.get(message) ?? []
    if (list.length === 0) {
      notes.set(message, list)
      message.extra = { ...message.extra, lines: list }
    }
    list.push(raw)
  }

  const raws = new Map<Message, [path: string, raw: JsonObject][]>()
  const remember = (number: number, item: JsonObject, message: Message): void => {
    const lines = raws.getOrInsert(message, [])
    lines.push([`line ${number}`, item])
  }

  const addMessage = async (number: number, item: JsonObject, role: Role, at: number | undefined): Promise<void> => {
    const open = messages.at(-1)
    // Continue the previous assistant message if it has only reasoning and tool calls.
    const joins = role === 'assistant' && open?.role === 'assistant' && !open.parts.some((part) => part.type === 'text')
    const message = joins && open ? open : begin(number, role, at)
    const from = message.parts.length
    await codexParts(item, message.parts, context)
    remember(number, item, message)
    for (const part of message.parts.slice(from)) if (part.type === 'text') seen.add(part.text.trim())
    const left = unmappedFields(item, messageFields)
    if (left) message.extra = { ...message.extra, ...left }
  }

  const addItem = async (number: number, item: JsonObject, at: number | undefined): Promise<void> => {
    const speaker = (item['type'] ?? 'message') === 'message' ? speakerOf(item['role']) : 'unknown'
    if (speaker === 'assistant' && sent && objects(item['content']).some((piece) => str(piece['text'])?.trim() === sent))
      return note(item)
    if (speaker !== 'unknown') return await addMessage(number, item, speaker, at)
    if (item['type'] === 'ghost_snapshot') return note(item)
    const open = messages.at(-1)
    const message = open?.role === 'assistant' ? open : begin(number, 'assistant', at)
    const from = message.parts.length
    await codexParts(item, message.parts, context)
    remember(number, item, message)
    const added = message.parts.slice(from)
    for (const part of added) {
      if (part.type !== 'reasoning') continue
      for (const thought of [part.text, part.summary]) for (const piece of thought?.split('\n\n') ?? []) seen.add(piece.trim())
      seen.add(part.text.trim())
    }
    const left = added.some((part) => part.type === 'unknown') ? undefined : unmappedFields(item, itemFields)
    // A script's place among the lines tells which commands are its own.
    if (left || item['type'] === 'custom_tool_call') note({ type: item['type'] ?? null, ...left })
  }

  const addMeta = (payload: JsonObject): void => {
    if (meta) note({ type: 'session_meta', payload })
    meta ??= payload
    inherits ||= payload['id'] !== meta['id'] || text(payload['forked_from_id']) !== undefined
    cwd ??= text(payload['cwd'])
    started ??= time(payload['timestamp'])
  }

  const addTurn = (payload: JsonObject): void => {
    isCopying = false
    sent = undefined
    model = text(payload['model']) ?? model
    cwd ??= text(payload['cwd'])
    const written = JSON.stringify(payload)
    if (written !== turn) note({ type: 'turn_context', payload })
    turn = written
  }

  const addEvent = (line: JsonObject, payload: JsonObject): void => {
    const type = str(payload['type'])
    const echo = text(payload['message']) ?? text(payload['text'])
    if (startsTurn(line)) isCopying = isCopiedTurn(line)
    if (type === 'user_message' && echo && !isCopying && (payload['kind'] ?? 'plain') === 'plain') prompts.add(echo.trim())
    const item = obj(payload['item'])
    if (item?.['type'] === 'UserMessage' && !isCopying)
      for (const input of objects(item['content'])) prompts.add(str(input['text'])?.trim() ?? '')
    if (type === 'thread_name_updated' && (payload['thread_id'] ?? meta?.['id']) === meta?.['id'])
      title = text(payload['thread_name']) ?? title
    if (type === 'thread_rolled_back') {
      rollbacks.set(messages.at(-1), (rollbacks.get(messages.at(-1)) ?? 0) + (num(payload['num_turns']) ?? 1))
      return void kept.push(line)
    }
    if (!isKnownRecord(line)) unknown.push(line)
    if (echo !== undefined && echoing.has(type ?? '')) echoes.push({ echo: echo.trim(), raw: line, under: messages.at(-1) })
    else note(line)
  }

  const addAsync = async (number: number, line: JsonObject, written: string): Promise<void> => {
    note(line)
    const latest = messages.at(-1)?.parts.at(-1)
    if (written === sent || (latest?.type === 'text' && latest.text.trim() === written)) return
    sent = written
    const item = { type: 'message', role: 'assistant', content: [{ type: 'output_text', text: written }] }
    await addMessage(number, item, 'assistant', time(line['timestamp']))
  }

  const addOther = (line: JsonObject): void => {
    if (!isKnownRecord(line)) unknown.push(line)
    note(line)
  }

  return {
    keep: (raw) => void kept.push(raw),

    async add(number, value) {
      const line = obj(value)
      if (!line) return void kept.push(value)
      const at = time(line['timestamp'])
      last = at ?? last
      ordinal = num(line['ordinal']) ?? (num(obj(meta?.['history_base'])?.['end_ordinal_exclusive']) ?? 0) + number - 1
      if (ordinal >= until && meta) return
      const payload = obj(line['payload'])
      const type = str(line['type'])
      const written = payload && type === 'event_msg' ? asyncMessageIn(payload) : undefined
      if (written) await addAsync(number, line, written)
      else if (payload && type === 'session_meta') addMeta(payload)
      else if (payload?.['role'] === 'assistant' && obj(line['metadata'])?.['compaction_output'] === true)
        // The summary for a compaction is logged like an answer, but the person never sees it.
        await addMessage(number, { ...payload, role: 'system' }, 'system', at)
      else if (payload && type === 'response_item') await addItem(number, payload, at)
      else if (payload && type === 'turn_context') addTurn(payload)
      else if (payload && type === 'event_msg') addEvent(line, payload)
      else if (payload && type === 'compacted') {
        const summary = begin(number, 'system', at)
        if (text(payload['message'])) summary.parts.push({ type: 'text', text: text(payload['message']) ?? '' })
        put(summary, 'extra', unmappedFields(payload, new Set(['message'])))
      } else if (payload) addOther(line)
      else if (type === undefined && line['role'] === undefined && text(line['id']) && !meta) addMeta(line)
      else if (type !== undefined || line['role'] !== undefined) await addItem(number, line, at)
      else addOther(line)
    },

    finish() {
      if (!meta && messages.length === 0) return undefined
      for (const { echo, raw, under } of echoes) {
        if (seen.has(echo)) continue
        if (under) note(raw, under)
        else kept.push(raw)
      }
      const isTyped = ({ parts }: Message): boolean => parts.some((part) => part.type === 'text' && prompts.has(part.text.trim()))
      const recorded = new Set(messages.filter(isTyped))
      const typed = (message: Message): boolean => recorded.has(message)
      for (const message of messages) removeMarkup(message)
      for (const [message, items] of raws) keepLeftovers(message, items, handledFields)
      const key = text(meta?.['id']) ?? /[\da-f]{8}-[\da-f-]{27}$/i.exec(stem)?.[0] ?? stem
      const conversation: Conversation = { source: 'codex', key, messages }
      put(conversation, 'title', title)
      put(conversation, 'created', started ?? messages.find((message) => message.time !== undefined)?.time)
      put(conversation, 'updated', last ?? started)
      put(conversation, 'model', model)
      put(conversation, 'project', projectAt(cwd))
      const extra: Record<string, Json> = { ...(meta && unmappedFields(meta, metaFields)) }
      if (kept.length > 0) extra['lines'] = kept
      put(conversation, 'extra', nonEmptyObject(extra))
      noteUnknown(conversation, unknown)
      const copied = copiedMessages(conversation)
      markUntyped(
        messages.filter((message) => !copied.has(message)),
        typed,
      )
      separateInjected(conversation, {
        typed: (message, written) => typed(message) && (prompts.has(written.trim()) || withoutInjected(written) !== ''),
        adds: codexAdds,
      })
      return { conversation, meta: meta ?? {}, ordinals, rollbacks, inherits, end: ordinal + 1 }
    },
  }
}

/** Text that directly precedes a recorded prompt, and was not recorded as one itself, comes from Codex. */
function markUntyped(messages: readonly Message[], typed: (message: Message) => boolean): void {
  let beforePrompt = false
  for (const message of messages.toReversed()) {
    if (message.role === 'assistant') beforePrompt = false
    else if (message.role !== 'user') continue
    else if (typed(message)) beforePrompt = true
    else if (beforePrompt && message.parts.every((part) => part.type === 'text' && withoutInjected(part.text) === part.text))
      markInjected(message)
  }
}

const handledFields = new Set(['type', 'role', 'id', 'call_id', 'timestamp'])
const messageFields = new Set(['type', 'role', 'content'])
const itemFields = new Set([
  'type',
  'name',
  'arguments',
  'call_id',
  'output',
  'summary',
  'content',
  'input',
  'action',
  'timestamp',
  'result',
  'revised_prompt',
])
const metaFields = new Set(['id', 'timestamp', 'cwd'])
const echoing = new Set(['user_message', 'agent_message', 'agent_reasoning', 'agent_reasoning_raw_content'])
