/**
 * Imports Gemini CLI sessions: one JSON object, or JSON Lines with a header, messages (a repeated id updates one), `$set`
 * for header changes and `$rewindTo`. Rewound messages are kept as a branch.
 */
import type { JsonObject, Message, Part } from '../../../../contract/content.ts'
import { ident, obj, objects, str, text, time } from '../fields.ts'
import type { Format, FormatContext } from '../format.ts'
import { shapeOf } from '../heads.ts'
import { roleOf } from '../message-builders.ts'
import { contentParts, toolParts } from '../shared/content-parts.ts'
import { allRecords, fileFormat } from '../shared/file-format.ts'
import { buildMessage, linearConversation } from '../shared/linear.ts'

export const geminiCli: Format = fileFormat({
  source: 'gemini-cli',
  endings: ['.json', '.jsonl'],
  matches: (head) => shapeOf(head).has('sessionId') && shapeOf(head).has('projectHash'),
  async *read(file, context) {
    const { header, entries, leaf } = replay(yield* allRecords(file, context.signal))
    const messages: Message[] = []
    for (const [id, { raw }] of entries) messages.push(await readMessage(id, raw, context))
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
    yield conversation
  },
})

function replay(records: readonly JsonObject[]) {
  let header: JsonObject = {}
  const entries = new Map<string, { raw: JsonObject; parent: string | null }>()
  let leaf: string | null = null
  for (const record of records) {
    const rewound = entries.get(text(record['$rewindTo']) ?? '')
    if (rewound) leaf = rewound.parent
    const { messages, ...fields } = record['type'] === undefined ? (obj(record['$set']) ?? record) : { messages: [record] }
    header = { ...header, ...fields }
    for (const raw of objects(messages)) {
      const id = ident(raw['id']) ?? `message-${entries.size}`
      const known = entries.get(id)
      entries.set(id, { raw, parent: known ? known.parent : leaf })
      if (!known) leaf = id
    }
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
