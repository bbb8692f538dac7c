/**
 * Imports DeepSeek account exports (a tree of messages made of fragments) and web API responses (a message list with numeric
 * ids).
 */

import type { Conversation, Json, JsonObject, Message, Part } from '../../../../contract/content.ts'
import { type ImportReason, importReason } from '../../../../contract/library/import-reasons.ts'
import { jsonElements } from '../../reading/json.ts'
import { createDuplicateFilter } from '../deduplicate.ts'
import {
  arr,
  copyUnmapped,
  type Fields,
  ident,
  nonEmptyObject,
  num,
  obj,
  objects,
  refOf,
  str,
  text,
  time,
  unmappedFields,
} from '../fields.ts'
import type { Format } from '../format.ts'
import { keepLeftover } from '../leftover.ts'
import { type ElementKeys, filesOf, someFile } from '../lists.ts'
import { emptyMessage, put, putMicros } from '../message-builders.ts'
import { kindOf, mimeOf } from '../mime.ts'
import { takeCitations } from '../shared/cited.ts'
import { speakerOf } from '../speakers.ts'
import { orderTree, repaired, type TreeNode } from '../tree.ts'

const named = /^conversations(?:[-_]\d+)?\.json$/i
const isDeepseek = (has: ElementKeys) =>
  (has('mapping') && has('inserted_at')) || has('data.biz_data.chat_messages') || (has('chat_messages') && has('chat_session'))

export const deepseek: Format = {
  source: 'deepseek',
  name: 'deepseek',
  detect: async (source) => ((await someFile(source, isDeepseek)) ? 1 : 0),

  async *read(source, { signal }) {
    const isFirst = createDuplicateFilter()
    for (const file of await filesOf(source, named, isDeepseek)) {
      for await (const element of jsonElements(file, { signal })) {
        const entry = 'value' in element ? unwrap(element.value) : undefined
        const ref = refOf(file.path, element.index, str(entry?.['title']))
        const read = 'error' in element ? { reason: element.error } : readConversation(entry)
        if ('reason' in read) yield { type: 'unreadable', ref, reason: read.reason }
        else if (isFirst(read)) yield { type: 'conversation', ref, conversation: read, ...repaired(read) }
      }
    }
  },
}

/** Unwraps an API response into a session with its messages. Other objects pass through. */
function unwrap(value: Json): JsonObject | undefined {
  const outer = obj(value)
  const answer = obj(obj(outer?.['data'])?.['biz_data']) ?? outer
  const session = obj(answer?.['chat_session'])
  return answer && session ? { ...session, chat_messages: answer['chat_messages'] ?? [] } : answer
}

const conversationFields = new Set([
  'id',
  'title',
  'inserted_at',
  'updated_at',
  'mapping',
  'chat_messages',
  'current_message_id',
  'pinned',
])

function readConversation(entry: JsonObject | undefined): Conversation | { reason: ImportReason } {
  if (!entry) return { reason: importReason('no-object') }
  const key = ident(entry['id'])
  if (key === undefined) return { reason: importReason('no-id', { field: 'id' }) }
  const mapping = obj(entry['mapping'])
  const list = arr(entry['chat_messages'])
  if (!mapping && !list) return { reason: importReason('no-messages', { field: 'mapping' }) }
  const tree = orderTree(mapping ? nodesOfMapping(mapping) : nodesOfList(objects(list ?? [])), ident(entry['current_message_id']))
  if ('reason' in tree) return tree

  const conversation: Conversation = { source: 'deepseek', key, messages: tree.messages }
  put(conversation, 'title', text(entry['title']))
  put(conversation, 'created', time(entry['inserted_at']))
  put(conversation, 'updated', time(entry['updated_at']))
  put(conversation, 'current', tree.current)
  if (entry['pinned'] === true) conversation.starred = true
  put(conversation, 'extra', nonEmptyObject(copyUnmapped({}, entry, conversationFields)))
  putMicros(conversation, { created: entry['inserted_at'], updated: entry['updated_at'] })
  return conversation
}

function nodesOfMapping(mapping: JsonObject): TreeNode[] {
  return Object.keys(mapping).map((id) => {
    const node = obj(mapping[id]) ?? {}
    const raw = obj(node['message'])
    const children = (arr(node['children']) ?? []).map(ident).filter((child) => child !== undefined)
    return { id, parent: ident(node['parent']) ?? null, message: raw ? readMessage(id, raw) : null, children }
  })
}

function nodesOfList(list: readonly JsonObject[]): TreeNode[] {
  return list.map((raw, index) => {
    const id = ident(raw['message_id']) ?? ident(raw['id']) ?? `message-${index + 1}`
    return { id, parent: ident(raw['parent_id']) ?? null, message: readMessage(id, raw) }
  })
}

const messageFields = new Set([
  'message_id',
  'id',
  'parent_id',
  'model',
  'inserted_at',
  'fragments',
  'files',
  'role',
  'content',
  'thinking_content',
  'reasoning_content',
])

const fileFields = new Set('id file_id file_name name mime_type file_size size content inserted_at updated_at'.split(' '))
const handledFields = new Set(['message_id', 'id', 'parent_id', 'inserted_at', 'role', 'model'])

function readMessage(id: string, raw: JsonObject): Message {
  const fragments = objects(raw['fragments'])
  const kinds = fragments.map((fragment) => text(fragment['type']))
  const shown = kinds.includes('REQUEST') ? 'user' : kinds.length > 0 ? 'assistant' : 'unknown'
  const message = emptyMessage(id, null, raw['role'] ? speakerOf(raw['role']) : shown)
  put(message, 'time', time(raw['inserted_at']))
  if (message.role === 'assistant') put(message, 'model', text(raw['model']))

  const extra: Fields = {}
  const kept: Fields = {}
  for (const [index, fragment] of fragments.entries()) {
    message.parts.push(...fragmentParts(fragment, fragments))
    const unread = nonEmptyObject(copyUnmapped({}, fragment, fragmentFields))
    if (unread && fragmentKinds.has(text(fragment['type']) ?? '')) kept[String(index)] = unread
  }
  if (fragments.length === 0) {
    const thinking = text(raw['thinking_content']) ?? text(raw['reasoning_content'])
    const body = text(raw['content'])
    if (thinking) message.parts.push({ type: 'reasoning', text: thinking })
    if (body) message.parts.push({ type: 'text', text: body })
  }
  const searches = [raw['search_results'], ...fragments.map((fragment) => fragment['results'])]
  if (message.role === 'assistant') for (const part of message.parts) citeResults(part, searches.flatMap(objects))
  const files: Fields = {}
  for (const [index, file] of objects(raw['files']).entries()) {
    message.parts.push(attachment(file))
    const unread = unmappedFields(file, fileFields)
    if (unread) files[String(index)] = unread
  }
  const fileRest = nonEmptyObject(files)
  if (fileRest) extra['files'] = fileRest
  if (text(raw['role'])?.toLowerCase() === 'developer') extra['role'] = 'developer'
  const fragmentRest = nonEmptyObject(kept)
  if (fragmentRest) extra['fragments'] = fragmentRest
  put(message, 'extra', nonEmptyObject(copyUnmapped(extra, raw, messageFields)))
  keepLeftover(message, raw, handledFields)
  putMicros(message, { time: raw['inserted_at'] })
  return message
}

const fragmentKinds = new Set([
  'REQUEST',
  'RESPONSE',
  'TEMPLATE_RESPONSE',
  'THINK',
  'SEARCH',
  'TOOL_SEARCH',
  'READ_LINK',
  'TOOL_OPEN',
])
const fragmentFields = new Set(['type', 'content', 'results'])

/** The opened pages that an answer cites. A reference to a whole search names no page. */
function citedPages(answer: JsonObject, fragments: readonly JsonObject[]): JsonObject[] {
  const cited = new Set(objects(answer['references']).map((reference) => reference['id']))
  return fragments.filter((fragment) => cited.has(fragment['id'])).flatMap((fragment) => objects([fragment['result'] ?? null]))
}

/** `[citation:N]` names the search result with that `cite_index`, or the Nth where results have none. */
function citeResults(part: Part, results: readonly JsonObject[]): void {
  if (part.type !== 'text') return
  const isNumbered = results.some((result) => ident(result['cite_index']))
  const pages = new Map(results.map((result, at) => [isNumbered ? ident(result['cite_index']) : String(at + 1), result]))
  const { text: shown, citations } = takeCitations(part.text, /\[citation: ?\d[\d, ]{0,40}\]/, (marker) =>
    objects(marker.match(/\d+/g)?.map((number) => pages.get(number) ?? null)),
  )
  part.text = shown
  if (citations.length > 0) part.citations = [...(part.citations ?? []), ...citations]
}

function fragmentParts(fragment: JsonObject, fragments: readonly JsonObject[]): Part[] {
  const kind = text(fragment['type']) ?? ''
  const content = str(fragment['content']) ?? ''
  switch (kind) {
    case 'REQUEST':
    case 'RESPONSE':
    case 'TEMPLATE_RESPONSE': {
      const citations = citedPages(fragment, fragments)
      // `[reference:N]` points into the fragment's own list, which readers never see.
      const count = objects(fragment['references']).length
      const shown = content.replace(/\[reference:(\d+)\]/g, (marker, index) => (Number(index) < count ? '' : marker))
      return content === '' ? [] : [{ type: 'text', text: shown, ...(citations.length > 0 && { citations }) }]
    }
    case 'FILE':
      return objects(fragment['files']).map(attachment)
    case 'THINK':
      return content === '' ? [] : [{ type: 'reasoning', text: content }]
    case 'SEARCH':
    case 'TOOL_SEARCH':
    case 'READ_LINK':
    case 'TOOL_OPEN': {
      const results = fragment['results'] ?? fragment['result']
      return [{ type: 'tool-result', name: kind.toLowerCase(), text: content, ...(results == null ? {} : { raw: results }) }]
    }
    default:
      return [{ type: 'unknown', kind: kind || 'fragment', raw: fragment }]
  }
}

function attachment(file: JsonObject): Part {
  const pointer = ident(file['id']) ?? text(file['file_id']) ?? text(file['file_name']) ?? 'file'
  const name = text(file['file_name']) ?? text(file['name']) ?? pointer
  const mime = mimeOf(text(file['mime_type']), name)
  const part: Part = { type: 'attachment', kind: kindOf(mime), name, mime, pointer }
  put(part, 'size', num(file['file_size']) ?? num(file['size']))
  put(part, 'text', text(file['content']))
  return part
}
