/**
 * Imports plain message lists, as JSON or JSON Lines: `{role, content}` as in chat APIs and `{from, value}` as in ShareGPT.
 * A record is either a conversation with a list of messages, or one message of the file's only conversation.
 */
import type { Conversation, Json, JsonObject, Message, Role } from '../../../../contract/content.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import { arr, ident, obj, objects, str, text, time, unmappedFields } from '../fields.ts'
import type { Format, FormatContext } from '../format.ts'
import { shapeOf } from '../heads.ts'
import { put } from '../message-builders.ts'
import { contentParts, toolParts } from '../shared/content-parts.ts'
import { fileFormat, recordsOf } from '../shared/file-format.ts'
import { buildMessage, digestOf, linearConversation } from '../shared/linear.ts'
import { guessAssistant, type Speaker, speakerOf } from '../speakers.ts'
import { separateSteps } from './exporters.ts'

const listFields = ['messages', 'conversations', 'conversation', 'contents', 'history', 'items']
const speakerFields = ['role', 'from', 'author', 'sender', 'speaker']
const contentFields = ['content', 'value', 'parts', 'text', 'say']
const prefixes = ['', '[].', 'conversations[].', 'chats[].', 'history[].'].flatMap((outer) => [
  outer,
  ...listFields.map((list) => `${outer}${list}[].`),
])

const speakers = new Map<Json | undefined, Role>([
  ['gpt', 'assistant'],
  ['chatgpt', 'assistant'],
  ['claude', 'assistant'],
  ['gemini', 'assistant'],
  ['you', 'user'],
  ['observation', 'tool'],
  ['prompt', 'user'],
  ['response', 'assistant'],
])
const speakerNamed = (name: Json | undefined): Speaker => speakers.get(str(name)?.toLowerCase()) ?? speakerOf(name)

function speakerIn(raw: JsonObject): Json | undefined {
  const speaker = speakerFields.map((field) => raw[field]).find(Boolean)
  return obj(speaker)?.['role'] ?? speaker
}

export const plainMessages: Format = fileFormat({
  source: 'transcript',
  endings: ['.json', '.jsonl', '.ndjson'],
  matches(head) {
    const shape = shapeOf(head)
    // Le Chat and Jan also use `role` and `content`.
    if (shape.has('[].chatId') || shape.get('object') === 'thread.message') return false
    // LibreChat uses `sender` and `text`.
    if (/"(?:parentMessageId|isCreatedByUser)"\s*:/.test(head) && !/"role"\s*:/.test(head)) return false
    return (
      /^\s*[[{]/.test(head) &&
      prefixes.some(
        (at) =>
          [...speakerFields, 'author.role'].some((field) => speakerNamed(shape.get(at + field)) !== 'unknown') &&
          contentFields.some((field) => shape.has(at + field)),
      )
    )
  },
  async *read(file, context) {
    const loose: Message[] = []
    const keys = new Set<string>()
    for await (const found of recordsOf(file, context.signal)) {
      if ('type' in found) {
        yield found
        continue
      }
      const { ref, record } = found
      const list = listFields.find((field) => arr(record[field]))
      // Chatbot UI lists whole conversations under `history`.
      const inner = objects(record['history']).filter((entry) => arr(entry['messages']))
      for (const entry of inner) yield withDistinctKey(await readConversation(entry, 'messages', context), keys)
      if (inner.length > 0) continue
      if (list) yield withDistinctKey(await readConversation(record, list, context), keys)
      else if (speakerIn(record)) loose.push(await readMessage(record, context))
      else yield { type: 'unreadable', ref, reason: importReason('no-messages', { field: 'messages' }) }
    }
    const conversation = linearConversation('transcript', loose)
    if (conversation) separateUnsaid(conversation)
    yield conversation
  },
})

async function readConversation(record: JsonObject, list: string, context: FormatContext): Promise<Conversation | undefined> {
  const messages = record['system'] ? [buildMessage('system', await contentParts(record['system'], context))] : []
  for (const raw of arr(record[list]) ?? []) messages.push(await readMessage(obj(raw) ?? { content: raw }, context))
  const conversation = linearConversation('transcript', messages, {
    title: text(record['title']) ?? text(record['name']),
    created: timeIn(record),
    model: text(record['model']) ?? text(obj(record['model'])?.['id']),
    extra: unmappedFields(record, new Set([list, 'system', 'title', 'model'])),
  })
  if (!conversation) return undefined
  separateUnsaid(conversation)
  // Not part of the key, because this may be the date of the export.
  put(conversation, 'created', conversation.created ?? time(record['date']))
  // Ids such as "1" recur in unrelated files, so an id only narrows the content-based key.
  const id = ident(record['id'])
  if (id) conversation.key += `/${digestOf(id)}`
  return conversation
}

/** Sets apart what neither the user nor the assistant said. */
function separateUnsaid(conversation: Conversation): void {
  guessAssistant(conversation.messages)
  // Browser exporters write the same Markdown into their JSON.
  separateSteps(conversation)
}

/** Records of one file are separate conversations even if they start alike. Later answers then tell them apart. */
function withDistinctKey(conversation: Conversation | undefined, keys: Set<string>): Conversation | undefined {
  if (!conversation) return undefined
  const { key, messages } = conversation
  for (const { id } of messages.filter(({ role }) => role === 'assistant').slice(1))
    if (keys.has(conversation.key)) conversation.key = `${key}/${id}`
  keys.add(conversation.key)
  return conversation
}

const timeIn = (raw: JsonObject): number | undefined =>
  time(raw['timestamp'] ?? raw['created_at'] ?? raw['createdAt'] ?? raw['created'])

/** Roles that programs invent for their own records. Any other unknown role may be a character's name. */
const notASpeaker = /^_|tool|function|think|reason|thought|system|summary/i

export async function readMessage(
  raw: JsonObject,
  context: FormatContext,
  speaker: Speaker = speakerNamed(speakerIn(raw)),
): Promise<Message> {
  const name = speakerIn(raw)
  const parts = await contentParts(contentFields.map((field) => raw[field]).find(Boolean), context)
  const thought = text(raw['reasoning_content'])
  if (thought) parts.unshift({ type: 'reasoning', text: thought })
  for (const call of objects(raw['tool_calls']))
    parts.push(...toolParts(obj(call['function'])?.['name'], obj(call['function'])?.['arguments']))
  const isNamed = speaker === 'unknown'
  // These roles mark the model's own steps.
  const isStep = isNamed && notASpeaker.test(str(name) ?? '')
  const facts = { time: timeIn(raw), model: text(raw['model']), author: text(isNamed ? name : raw['name']) }
  const message = buildMessage(isStep ? 'assistant' : speaker, parts, facts, raw)
  if (isStep) message.folded = true
  return message
}
