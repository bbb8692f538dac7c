/**
 * Imports Gemini CLI sessions: one JSON object, or JSON Lines with a header, messages (a repeated id updates one), `$set`
 * for header changes, `$rewindTo`, and `$patch` for changes to what the model is sent. Rewound messages are kept as a branch. A record that repeats another becomes an
 * empty hidden message, which also replaces a copy that is already stored.
 */

import type { Json, JsonObject, Message, Part } from '../../../../contract/content.ts'
import { placeOf, textBeside } from '../../reading/beside.ts'
import { arr, ident, obj, objects, str, text, time } from '../fields.ts'
import type { Format, FormatContext } from '../format.ts'
import { shapeOf } from '../heads.ts'
import { projectAt } from '../message-builders.ts'
import { contentParts, toolParts } from '../shared/content-parts.ts'
import { allRecords, fileFormat } from '../shared/file-format.ts'
import { markInjected, separateInjected } from '../shared/injected.ts'
import { buildMessage, digestOf, endAt, linearConversation } from '../shared/linear.ts'
import { kindsIn, noteUnknown } from '../shared/unknown.ts'
import { speakerOrSystem } from '../speakers.ts'

export const geminiCli: Format = fileFormat({
  source: 'gemini-cli',
  endings: ['.json', '.jsonl'],
  matches: (head) => shapeOf(head).has('sessionId') && shapeOf(head).has('projectHash'),
  async *read(file, context, from) {
    const { header, entries, leaf, unknown } = replay(yield* allRecords(file, context.signal))
    const messages: Message[] = []
    for (const [id, { raw, repeats, injected }] of entries) {
      const message = await readMessage(id, repeats ? { type: raw['type'] ?? null, repeats } : raw, context)
      if (repeats) message.hidden = true
      else if (injected) markInjected(message)
      else if (responseIds(raw['content']).length > 0 && message.role === 'user') markInjected(message, 'tool')
      messages.push(message)
    }
    // A subagent's file is one folder deeper.
    const inChats = /(?:^|\/)chats\/([^/]+\/)?[^/]+$/.exec(placeOf(file))
    const root = inChats ? await textBeside(file, `${inChats[1] ? '../' : ''}../.project_root`, from) : undefined
    const session = text(header['sessionId'])
    const conversation = linearConversation('gemini-cli', messages, {
      // Subagents and cleared chats can share a session id.
      key: `${session}/${messages[0]?.id}`,
      title: text(header['summary']),
      created: time(header['startTime']),
      updated: time(header['lastUpdated']),
      project: projectAt(root?.trim()),
      extra: header,
    })
    for (const message of messages) message.parent = entries.get(message.id)?.parent ?? null
    if (conversation) endAt(conversation, leaf)
    noteUnknown(conversation, unknown)
    yield separateInjected(conversation)
  },
})

interface Entry {
  raw: JsonObject
  parent: string | null
  /** The id of the message that this one repeats. */
  repeats?: string | undefined
  /** Set for the summary that compression writes, and its acknowledgement. */
  injected?: boolean
}

/** The call ids of content that holds only tool results. */
function responseIds(content: Json | undefined): string[] {
  const ids = objects(content).flatMap((part) => ident(obj(part['functionResponse'])?.['id']) ?? [])
  return ids.length === arr(content)?.length ? ids : []
}

/** A record's content, without the thoughts and other fields that change when history is written again. */
function gistOf({ type, content, toolCalls }: JsonObject): string {
  const parts = objects(content).filter((part) => !part['thought'])
  const calls = [...objects(toolCalls), ...objects(parts.map((part) => part['functionCall'] ?? null))]
  const words = str(content) ?? parts.map((part) => str(part['text']) ?? '').join('')
  return digestOf([type, words.trim(), calls.map((call) => call['name']), responseIds(content)])
}

/** Marks the new entries of a `$set`, or those that a `$patch` follows. Compression and resuming write the history again under new ids. */
function markRewritten(added: readonly Entry[], earlier: ReadonlyMap<string, string>): void {
  for (const entry of added) entry.repeats ??= earlier.get(gistOf(entry.raw))
  const at = added.findIndex(
    ({ raw }) => raw['type'] === 'user' && JSON.stringify(raw['content'] ?? '').includes('<state_snapshot>'),
  )
  const [summary, reply] = at < 0 ? [] : added.slice(at, at + 2)
  if (summary) summary.injected = true
  if (reply?.raw['type'] === 'gemini') reply.injected = true
}

const messageTypes = kindsIn('user gemini info warning error')
const operations = kindsIn('$set $rewindTo $patch')

function replay(records: readonly JsonObject[]) {
  let header: JsonObject = {}
  const entries = new Map<string, Entry>()
  /** Message ids by gist, and by the id of each tool call whose result they hold. */
  const gists = new Map<string, string>()
  const results = new Map<string, string>()
  let leaf: string | null = null
  const unknown: JsonObject[] = []
  /** What was written since the last record that is not a message. */
  let added: Entry[] = []
  let written: [id: string, raw: JsonObject][] = []
  function endRun(isRewritten: boolean): void {
    if (isRewritten) markRewritten(added, gists)
    for (const [id, raw] of written) gists.set(gistOf(raw), id)
    ;[added, written] = [[], []]
  }
  for (const record of records) {
    const patch = obj(record['$patch'])
    if (record['type'] === undefined) endRun(Boolean(patch?.['removeIds'] ?? patch?.['orderIds']))
    // A patch shortens or drops what the model is sent. The person saw the original.
    if (patch) continue
    if (Object.keys(record).some((key) => key.startsWith('$') && !operations.has(key))) {
      unknown.push(record)
      header = { ...header, unknown }
      continue
    }
    const rewound = entries.get(text(record['$rewindTo']) ?? '')
    if (rewound) leaf = rewound.parent
    const { messages, ...fields } = record['type'] === undefined ? (obj(record['$set']) ?? record) : { messages: [record] }
    header = { ...header, ...fields }
    for (const raw of objects(messages)) {
      const id = ident(raw['id']) ?? `message-${entries.size}`
      const known = entries.get(id)
      const entry: Entry = { parent: leaf, ...known, raw }
      entries.set(id, entry)
      written.push([id, raw])
      for (const call of objects(raw['toolCalls'])) if (call['result']) results.set(ident(call['id']) ?? '', id)
      const responses = responseIds(raw['content'])
      if (responses.length > 0 && responses.every((call) => results.has(call))) entry.repeats = results.get(responses[0] ?? '')
      if (known) continue
      if (!messageTypes.has(raw['type'])) unknown.push(raw)
      added.push(entry)
      leaf = id
    }
    if (record['$set']) endRun(true)
  }
  return { header, entries, leaf, unknown }
}

/** The files that a prompt names with `@` follow it in several parts. They are joined, so that they are found as one block. */
function withFilesJoined(parts: Part[]): Part[] {
  const at = parts.findIndex((part) => part.type === 'text' && part.text.trim() === '--- Content from referenced files ---')
  if (at < 0) return parts
  const files = parts.slice(at)
  const text = files.flatMap((part) => (part.type === 'text' ? part.text : [])).join('\n')
  return [...parts.slice(0, at), { type: 'text', text }, ...files.filter(({ type }) => type !== 'text')]
}

async function readMessage(id: string, raw: JsonObject, context: FormatContext): Promise<Message> {
  const parts = objects(raw['thoughts']).map(
    (thought): Part => ({ type: 'reasoning', text: str(thought['description']) ?? '', summary: str(thought['subject']) ?? '' }),
  )
  parts.push(...withFilesJoined(await contentParts(raw['content'], context)))
  for (const call of objects(raw['toolCalls']))
    parts.push(...toolParts(call['name'], call['args']), ...(await contentParts(call['result'], context)))
  const role = raw['type'] === 'gemini' ? 'assistant' : speakerOrSystem(raw['type'])
  return buildMessage(role, parts, { id, time: time(raw['timestamp']), model: text(raw['model']) }, raw)
}
