/** One of Grok's responses, `{response: {…}, share_link}`, as a message. */

import type { Json, JsonObject, Message } from '../../../../contract/content.ts'
import { grokCard } from '../../../../contract/library/inline-markers.ts'
import { attachment } from '../embedded.ts'
import { arr, ident, obj, objects, str, text, time, unmappedFields } from '../fields.ts'
import type { ExportFile, FormatContext } from '../format.ts'
import { keepLeftover } from '../leftover.ts'
import { emptyMessage, parsedJson, put, putMicros } from '../message-builders.ts'
import { takeCitations } from '../shared/cited.ts'
import { unknownParts } from '../shared/unknown.ts'
import { speakerOf } from '../speakers.ts'

const responseFields = new Set([
  '_id',
  'conversation_id',
  'message',
  'sender',
  'create_time',
  'parent_response_id',
  'model',
  'thinking_trace',
  'agent_thinking_traces',
  'cited_web_search_results',
  'generated_image_urls',
  'file_attachments',
])

const handledFields = new Set(['_id', 'conversation_id', 'sender', 'create_time', 'parent_response_id'])

/** Parses a response. `unique` deduplicates ids, and `index` is the fallback id. */
export async function readResponse(
  entry: JsonObject,
  unique: (id: string) => string,
  index: number,
  assets: ReadonlyMap<string, ExportFile>,
  context: FormatContext,
): Promise<Message> {
  const raw = obj(entry['response']) ?? entry
  const id = unique(objectId(raw['_id'] ?? raw['response_id']) ?? `response-${index}`)
  // Known senders are `human`, `assistant`, `ASSISTANT` and model names.
  const isModel = raw['sender'] === raw['model'] || /grok/i.test(text(raw['sender']) ?? '')
  const message = emptyMessage(id, objectId(raw['parent_response_id']) ?? null, isModel ? 'assistant' : speakerOf(raw['sender']))
  put(message, 'time', bsonTime(raw['create_time']))
  put(message, 'model', text(raw['model']))

  if (raw['message'] === undefined && raw['sender'] === undefined) message.parts.push(...unknownParts('response', raw))
  for (const trace of objects(raw['agent_thinking_traces'])) {
    const thought = text(trace['thinking_trace'])
    if (thought)
      message.parts.push({
        type: 'reasoning',
        text: thought,
        ...(text(trace['agent_id']) ? { summary: text(trace['agent_id']) ?? '' } : {}),
      })
  }
  const thought = text(raw['thinking_trace'])
  if (thought) message.parts.push({ type: 'reasoning', text: thought })
  const { text: written, citations: cards } = withCitedCards(raw)
  const citations = [...cards, ...(arr(raw['cited_web_search_results']) ?? [])]
  if (written || citations.length > 0)
    message.parts.push({ type: 'text', text: written, ...(citations.length > 0 && { citations }) })
  for (const file of arr(raw['file_attachments']) ?? []) await readFile(file, message, assets, context)
  for (const url of arr(raw['generated_image_urls']) ?? []) {
    const asset = assets.get(/([\da-f-]{36})/.exec(str(url) ?? '')?.[1] ?? '')
    message.parts.push(await attachment(str(url) ?? '', { kind: 'image' }, asset, context))
  }
  const extra = { ...unmappedFields(raw, responseFields), ...unmappedFields(entry, new Set(['response'])) }
  if (raw !== entry && Object.keys(extra).length > 0) message.extra = extra
  else if (raw === entry) put(message, 'extra', unmappedFields(raw, responseFields))
  keepLeftover(message, raw, handledFields)
  putMicros(message, { time: obj(raw['create_time'])?.['$date'] ?? raw['create_time'] })
  return message
}

/** Each card is JSON text. It has the page's address, and the search results have its title. */
function withCitedCards(raw: JsonObject): ReturnType<typeof takeCitations> {
  const cards = objects([parsedJson(raw['card_attachments_json'])].flat().map(parsedJson))
  const byId = new Map(cards.map((card) => [ident(card['id']), card]))
  const titles = new Map(objects(raw['web_search_results']).map(({ url, title }) => [url, title]))
  return takeCitations(str(raw['message']) ?? '', new RegExp(grokCard.source), (marker) => {
    const card = byId.get(/card_id="([^"]*)"/.exec(marker)?.[1])
    return card?.['url'] ? [{ title: titles.get(card['url']) ?? null, ...card }] : undefined
  })
}

async function readFile(
  file: Json,
  message: Message,
  assets: ReadonlyMap<string, ExportFile>,
  context: FormatContext,
): Promise<void> {
  const raw = obj(file)
  const id = text(file) ?? text(raw?.['id']) ?? text(raw?.['file_metadata_id']) ?? text(raw?.['asset_id']) ?? ''
  const facts = {
    name: text(raw?.['file_name']) ?? text(raw?.['name']) ?? id,
    mime: text(raw?.['file_mime_type']) ?? text(raw?.['mime_type']),
  }
  message.parts.push(await attachment(id, facts, assets.get(id), context))
}

/** Reads a MongoDB `{$oid: "…"}` or a plain id. */
export const objectId = (value: Json | undefined): string | undefined => ident(value) ?? ident(obj(value)?.['$oid'])

/** `{$date: {$numberLong: "<ms>"}}`, `{$date: "<ISO>"}`, or a plain time; milliseconds. */
export function bsonTime(value: Json | undefined): number | undefined {
  const date = obj(value)?.['$date']
  if (date === undefined) return time(value)
  const long = obj(date)?.['$numberLong']
  if (long === undefined) return time(date)
  const ms = Number(str(long) ?? long)
  return Number.isSafeInteger(ms) ? ms : undefined
}
