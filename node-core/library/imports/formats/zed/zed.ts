/**
 * Imports Zed's `threads.db`. Each row holds a thread as JSON, usually compressed with zstd. Messages are `{User}` and
 * `{Agent}` objects, or `{role, segments}` before thread version 0.3.
 */

import type { Json, JsonObject, Message, Part } from '../../../../contract/content.ts'
import { fieldsOf, jsonIn, type Row, zstdJsonIn } from '../../reading/database.ts'
import { arr, obj, objects, str, text, time } from '../fields.ts'
import type { Format, FormatContext } from '../format.ts'
import { projectAt } from '../message-builders.ts'
import { contentParts, outputText, toolParts } from '../shared/content-parts.ts'
import { brokenRow, databaseFormat, emptyChat } from '../shared/database-format.ts'
import { markInjected } from '../shared/injected.ts'
import { buildMessage, linearConversation } from '../shared/linear.ts'
import { withSubagents } from '../shared/subagents.ts'
import { unknownMessage } from '../shared/unknown.ts'
import { speakerOrSystem } from '../speakers.ts'

export const zed: Format = databaseFormat({
  source: 'zed',
  otherTables: /^sidebar_threads$/,
  layouts: [{ threads: ['id', 'summary', 'updated_at', 'data_type', 'data'] }],
  read(database, path, context) {
    const rowsOf = database.rowsBy('threads', 'id', 'rowid')
    const parent = database.tables.get('threads')?.includes('parent_id') ? 'parent_id' : 'NULL'
    const threads = database.all(`SELECT id, ${parent} AS parent FROM threads`).map(fieldsOf)
    return withSubagents(
      threads.map((row) => ({ id: String(row['id']), parent: text(row['parent']), ref: path })),
      async function* ({ id }) {
        const [row = {}] = rowsOf(id)
        const thread = threadIn(row)
        if (!thread) return void (yield brokenRow(path, id))
        const messages: Message[] = []
        for (const raw of objects(thread['messages'])) messages.push(await readMessage(raw, context))
        const { summary, created_at, updated_at, folder_paths } = fieldsOf(row)
        const worktrees = objects(obj(thread['initial_project_snapshot'])?.['worktree_snapshots'])
        const folders = [
          ...new Set([
            ...(text(folder_paths)?.split('\n') ?? []),
            ...worktrees.flatMap((one) => text(one['worktree_path']) ?? []),
          ]),
        ]
        const title = text(summary) === 'New Thread' ? undefined : text(summary)
        if (title && messages.length === 0) yield emptyChat(path, title)
        const conversation = linearConversation('zed', messages, {
          key: id,
          title,
          created: time(created_at ?? obj(thread['initial_project_snapshot'])?.['timestamp'] ?? updated_at),
          updated: time(updated_at),
          model: text(obj(thread['model'])?.['model']),
          project: projectAt(folders[0]),
          extra: folders.length > 1 ? { folders } : undefined,
        })
        for (const part of messages.flatMap(({ parts }) => parts)) Object.assign(part, callIds.get(part))
        return conversation
      },
      context,
    )
  },
})

/** A message's id is a hash of its parts, so they get the ids of their calls only afterwards. */
const callIds = new WeakMap<Part, { id: string }>()
function withId(id: Json | undefined, parts: Part[]): Part[] {
  if (parts[0] && typeof id === 'string') callIds.set(parts[0], { id })
  return parts
}

const threadIn = ({ data, data_type }: Row): JsonObject | undefined =>
  obj(data_type === 'zstd' && Buffer.isBuffer(data) ? zstdJsonIn(data) : jsonIn(data))

async function readMessage(raw: JsonObject, context: FormatContext): Promise<Message> {
  const body = obj(raw['User']) ?? obj(raw['Agent']) ?? raw
  const parts: Part[] = []
  for (const block of objects(body['content'])) parts.push(...blockParts(block))
  for (const segment of objects(body['segments']))
    parts.push(...(await contentParts(segment['type'] === 'thinking' ? { ...segment, type: 'reasoning' } : segment, context)))
  parts.push(...(await contentParts(str(body['text']), context)))
  for (const call of objects(body['tool_uses'])) parts.push(...withId(call['id'], toolParts(call['name'], call['input'])))
  for (const result of objects(arr(body['tool_results']) ?? Object.values(obj(body['tool_results']) ?? {})))
    parts.push(
      ...withId(result['tool_use_id'], [
        { type: 'tool-result', text: resultText(result['content']), ...(result['is_error'] === true && { error: true }) },
      ]),
    )
  const role = raw['User'] ? 'user' : raw['Agent'] ? 'assistant' : speakerOrSystem(raw['role'])
  if (role === 'system' && parts.length === 0) parts.push(...unknownMessage(raw))
  const message = buildMessage(role, parts)
  if (raw['is_hidden'] === true) markInjected(message)
  return message
}

const resultText = (content: Json | undefined): string =>
  (arr(content) ?? [content]).map((piece) => outputText(obj(piece)?.['Text'] ?? piece)).join('\n')

function blockParts(block: JsonObject): Part[] {
  const [written, thinking, call, mention] = [
    str(block['Text']),
    obj(block['Thinking']),
    obj(block['ToolUse']),
    obj(block['Mention']),
  ]
  if (written !== undefined) return written === '' ? [] : [{ type: 'text', text: written }]
  if (thinking) return [{ type: 'reasoning', text: str(thinking['text']) ?? '' }]
  if (call) return withId(call['id'], toolParts(call['name'], call['input']))
  // The content of a file or symbol that the prompt refers to.
  if (mention) return toolParts('mention', mention['uri'], mention['content'])
  return block['RedactedThinking'] ? [] : [{ type: 'unknown', kind: Object.keys(block)[0] ?? 'block', raw: block }]
}
