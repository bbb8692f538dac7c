/** Imports pi sessions: JSON Lines with a `session` header, then entries that form a tree through `parentId`. */
import type { Conversation, JsonObject, Message, Part } from '../../../../contract/content.ts'
import { arr, obj, str, text, time } from '../fields.ts'
import type { Format, FormatContext } from '../format.ts'
import { lineShapes } from '../heads.ts'
import { projectAt } from '../message-builders.ts'
import { contentParts, toolParts } from '../shared/content-parts.ts'
import { allRecords, fileFormat } from '../shared/file-format.ts'
import { separateInjected } from '../shared/injected.ts'
import { buildMessage, linearConversation } from '../shared/linear.ts'
import { kindsIn, noteUnknown } from '../shared/unknown.ts'
import { speakerOrSystem } from '../speakers.ts'

/** Entries that hold settings, labels and extensions' state. */
const otherEntries = kindsIn('model_change thinking_level_change session_info label custom custom_message')

export const isPiSession = (head: string): boolean =>
  head.includes('"session"') &&
  lineShapes(head, 2).some((shape) => shape.get('type') === 'session' && shape.has('id') && shape.has('cwd'))

/** Changes a message in place. `raw` is the entry's own message. */
type Adjust = (message: Message, raw: JsonObject, previous: Message | undefined) => void

/** Each header starts a session, in case several were joined into one file. Programs that are built on pi pass `adjust`. */
export async function* readSessions(
  records: readonly JsonObject[],
  context: FormatContext,
  adjust?: Adjust,
): AsyncIterable<Conversation> {
  const starts = records.flatMap((record, at) => (record['type'] === 'session' ? [at] : []))
  for (const [n, start] of starts.entries()) {
    const [header = {}, ...entries] = records.slice(start, starts[n + 1])
    const messages: Message[] = []
    const others: JsonObject[] = []
    const parents = new Map<Message, Message | undefined>()
    /** The nearest message at or above each entry. */
    const nearest = new Map<string | undefined, Message | undefined>()
    for (const entry of entries) {
      const link = text(entry['parentId'])
      const above = entry['parentId'] === null ? undefined : link && nearest.has(link) ? nearest.get(link) : messages.at(-1)
      const message = await readEntry(entry, context)
      nearest.set(text(entry['id']), message ?? above)
      if (message) {
        adjust?.(message, obj(entry['message']) ?? {}, above)
        parents.set(message, above)
        messages.push(message)
      } else others.push(entry)
    }
    const conversation = linearConversation('pi', messages, {
      key: text(header['id']),
      title: text(others.findLast((entry) => entry['type'] === 'session_info')?.['name']),
      created: time(header['timestamp']),
      model: messages.findLast(({ model }) => model)?.model,
      project: projectAt(header['cwd']),
      extra: { ...header, entries: others },
    })
    if (!conversation) continue
    for (const [message, parent] of parents) message.parent = parent?.id ?? null
    noteUnknown(
      conversation,
      others.filter(({ type }) => !otherEntries.has(type)),
    )
    yield separateInjected(conversation)
  }
}

export const pi: Format = fileFormat({
  source: 'pi',
  endings: ['.jsonl'],
  matches: isPiSession,
  async *read(file, context) {
    yield* readSessions(yield* allRecords(file, context.signal), context)
  },
})

/** Undefined for an entry without content, such as a change of model. */
async function readEntry(entry: JsonObject, context: FormatContext): Promise<Message | undefined> {
  const raw = obj(entry['message'])
  const facts = { id: text(entry['id']), time: time(entry['timestamp']), model: text(raw?.['model']) }
  if (!raw) {
    // Compaction and branch summaries, and messages from extensions.
    const content = entry['summary'] ?? entry['content']
    return content ? buildMessage('system', await contentParts(content, context), facts, entry) : undefined
  }
  if (raw['role'] === 'bashExecution') return buildMessage('tool', toolParts('bash', raw['command'], raw['output']), facts, raw)
  if (raw['role'] === 'toolResult') {
    const content = (arr(raw['content']) ?? []).map((block) => asImage(obj(block) ?? {}))
    const result = { type: 'tool_result', content, is_error: raw['isError'] === true }
    return buildMessage('tool', await contentParts(result, context), facts, raw)
  }
  const parts: Part[] = await contentParts(str(raw['content']), context)
  for (const value of arr(raw['content']) ?? []) {
    const block = obj(value) ?? {}
    parts.push(
      ...(block['type'] === 'toolCall'
        ? toolParts(block['name'], block['arguments'])
        : await contentParts(asImage(block), context)),
    )
  }
  return buildMessage(speakerOrSystem(raw['role']), parts, facts, raw)
}

/** Rewrites pi's image block as Anthropic's. Other blocks pass through. */
const asImage = (block: JsonObject): JsonObject =>
  block['type'] === 'image'
    ? { type: 'image', source: { media_type: block['mimeType'] ?? null, data: block['data'] ?? null } }
    : block
