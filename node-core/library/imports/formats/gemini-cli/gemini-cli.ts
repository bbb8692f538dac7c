/**
 * Imports Gemini CLI sessions: one JSON object, or JSON Lines with a header, messages (a repeated id updates one), `$set`
 * for header changes and `$rewindTo`. Rewound messages are kept as a branch. A record that repeats another becomes an
 * empty hidden message, which also replaces a copy that is already stored.
 */
import type { Json, JsonObject, Message, Part } from '../../../../contract/content.ts'
import { arr, ident, obj, objects, str, text, time } from '../fields.ts'
import type { Format, FormatContext } from '../format.ts'
import { shapeOf } from '../heads.ts'
import { roleOf } from '../message-builders.ts'
import { contentParts, toolParts } from '../shared/content-parts.ts'
import { allRecords, fileFormat } from '../shared/file-format.ts'
import { markInjected, separateInjected } from '../shared/injected.ts'
import { buildMessage, digestOf, linearConversation } from '../shared/linear.ts'

export const geminiCli: Format = fileFormat({
  source: 'gemini-cli',
  endings: ['.json', '.jsonl'],
  matches: (head) => shapeOf(head).has('sessionId') && shapeOf(head).has('projectHash'),
  async *read(file, context) {
    const { header, entries, leaf } = replay(yield* allRecords(file, context.signal))
    const messages: Message[] = []
    for (const [id, { raw, repeats, injected }] of entries) {
      const message = await readMessage(id, repeats ? { type: raw['type'] ?? null, repeats } : raw, context)
      if (repeats) message.hidden = true
      else if (injected) markInjected(message)
      else if (responseIds(raw['content']).length > 0 && message.role === 'user') markInjected(message, 'tool')
      messages.push(message)
    }
    const session = text(header['sessionId'])
    const conversation = linearConversation('gemini-cli', messages, {
      // Subagents and cleared chats can share a session id.
      key: `${session}/${messages[0]?.id}`,
      title: text(header['summary']),
      created: time(header['startTime']),
      updated: time(header['lastUpdated']),
      extra: header,
    })
    for (const message of messages) message.parent = entries.get(message.id)?.parent ?? null
    if (conversation && leaf) conversation.current = leaf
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

/** Marks the new entries of a `$set`. Compression and resuming write the history again under new ids. */
function markRewritten(added: readonly Entry[], earlier: ReadonlyMap<string, string>): void {
  for (const entry of added) entry.repeats ??= earlier.get(gistOf(entry.raw))
  const at = added.findIndex(
    ({ raw }) => raw['type'] === 'user' && JSON.stringify(raw['content'] ?? '').includes('<state_snapshot>'),
  )
  const [summary, reply] = at < 0 ? [] : added.slice(at, at + 2)
  if (summary) summary.injected = true
  if (reply?.raw['type'] === 'gemini') reply.injected = true
}

function replay(records: readonly JsonObject[]) {
  let header: JsonObject = {}
  const entries = new Map<string, Entry>()
  /** Message ids by gist, and by the id of each tool call whose result they hold. */
  const gists = new Map<string, string>()
  const results = new Map<string, string>()
  let leaf: string | null = null
  for (const record of records) {
    const rewound = entries.get(text(record['$rewindTo']) ?? '')
    if (rewound) leaf = rewound.parent
    const { messages, ...fields } = record['type'] === undefined ? (obj(record['$set']) ?? record) : { messages: [record] }
    header = { ...header, ...fields }
    const added: Entry[] = []
    const written: [id: string, raw: JsonObject][] = []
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
      added.push(entry)
      leaf = id
    }
    if (record['$set']) markRewritten(added, gists)
    for (const [id, raw] of written) gists.set(gistOf(raw), id)
  }
  return { header, entries, leaf }
}

async function readMessage(id: string, raw: JsonObject, context: FormatContext): Promise<Message> {
  const parts = objects(raw['thoughts']).map(
    (thought): Part => ({ type: 'reasoning', text: str(thought['description']) ?? '', summary: str(thought['subject']) ?? '' }),
  )
  parts.push(...(await contentParts(raw['content'], context)))
  for (const call of objects(raw['toolCalls']))
    parts.push(...toolParts(call['name'], call['args']), ...(await contentParts(call['result'], context)))
  const role = raw['type'] === 'gemini' ? 'assistant' : (roleOf(raw['type']) ?? 'system')
  return buildMessage(role, parts, { id, time: time(raw['timestamp']), model: text(raw['model']) }, raw)
}
