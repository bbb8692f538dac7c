/**
 * Imports the Cursor editor's `state.vscdb`. A chat is the row `composerData:<chat>`. It lists its messages, which are the
 * rows `bubbleId:<chat>:<message>`. Older versions hold them inline. From format 18, the list is in the rows
 * `composerConvHeaders:<chat>:<number>`.
 */

import type { JsonObject, Message, Part } from '../../../../contract/content.ts'
import { jsonIn } from '../../reading/database.ts'
import { arr, obj, objects, str, text, time } from '../fields.ts'
import type { Format } from '../format.ts'
import { projectAt } from '../message-builders.ts'
import { toolParts } from '../shared/content-parts.ts'
import { brokenRow, databaseFormat, emptyChat } from '../shared/database-format.ts'
import { separateInjected } from '../shared/injected.ts'
import { buildMessage, linearConversation } from '../shared/linear.ts'
import { withSubagents } from '../shared/subagents.ts'
import { unknownMessage } from '../shared/unknown.ts'
import { pathOf } from '../shared/uris.ts'

export const cursorDatabase: Format = databaseFormat({
  source: 'cursor',
  otherTables: /^composerHeaders$/,
  layouts: [{ cursorDiskKV: ['key', 'value'] }],
  async *read(database, path, context) {
    const rowsAt = database.rowsBy('cursorDiskKV', 'key', 'rowid')
    const valueAt = (key: string) => rowsAt(key).at(-1)?.['value'] ?? undefined
    const keysUnder = (prefix: string): string[] =>
      database
        .all('SELECT DISTINCT key FROM cursorDiskKV WHERE key > ? AND key < ? ORDER BY key', `${prefix}:`, `${prefix};`)
        .map(({ key }) => String(key))
    const ids: string[] = []
    const parents = new Map<string, string>()
    for (const { key } of database.all("SELECT key FROM cursorDiskKV WHERE key GLOB 'composerData:*'")) {
      const value = valueAt(String(key))
      const chat = obj(jsonIn(value))
      const id = String(key).slice('composerData:'.length)
      // A deleted chat leaves a null.
      if (!chat && value !== undefined) yield brokenRow(path, String(key))
      if (chat) ids.push(id)
      const parent = text(obj(chat?.['subagentInfo'])?.['parentComposerId'])
      if (parent) parents.set(id, parent)
      for (const child of arr(chat?.['subagentComposerIds']) ?? []) parents.set(String(child), id)
    }
    yield* withSubagents(
      ids.map((id) => ({ id, parent: parents.get(id), ref: path })),
      async function* ({ id }) {
        const chat = obj(jsonIn(valueAt(`composerData:${id}`))) ?? {}
        const listed = [...objects(chat['fullConversationHeadersOnly'])]
        for (const key of keysUnder(`composerConvHeaders:${id}`)) {
          const chunk = arr(jsonIn(valueAt(key)))
          if (chunk) listed.push(...objects(chunk))
          else if (valueAt(key) !== undefined) yield brokenRow(path, key)
        }
        const headers = [...new Map(listed.map((header) => [header['bubbleId'], header])).values()]
        const bubbles = headers.length > 0 ? [] : objects(chat['conversation'])
        for (const header of headers) {
          const name = str(header['bubbleId']) ?? ''
          const value = valueAt(`bubbleId:${id}:${name}`)
          const bubble = obj(value === undefined ? obj(chat['conversationMap'])?.[name] : jsonIn(value))
          if (bubble) bubbles.push({ ...header, ...bubble })
          else if (value !== undefined) yield brokenRow(path, `bubbleId:${id}:${name}`)
        }
        const messages = bubbles.map(readBubble).filter(({ parts }) => parts.length > 0)
        // A new tab is a chat without a name or messages.
        const isUsed = (): boolean => Boolean(text(chat['name'])) || headers.length + keysUnder(`bubbleId:${id}`).length > 0
        if (messages.length === 0 && isUsed()) yield emptyChat(path, text(chat['name']) ?? id)
        return separateInjected(
          linearConversation('cursor', messages, {
            key: id,
            project: projectAt(pathOf(obj(chat['workspaceIdentifier'])?.['uri'])),
            title: text(chat['name']),
            created: time(chat['createdAt']),
            updated: Math.max(time(chat['lastUpdatedAt']) ?? 0, messages.at(-1)?.time ?? 0) || undefined,
            model: text(obj(chat['modelConfig'])?.['modelName']),
          }),
          { typed: () => true },
        )
      },
      context,
    )
  },
})

/** The other fields are the editor's state, often with whole files, and are not kept. */
function readBubble(bubble: JsonObject): Message {
  const parts: Part[] = []
  const [thought, content] = [text(obj(bubble['thinking'])?.['text']), str(bubble['text'])]
  if (thought) parts.push({ type: 'reasoning', text: thought })
  if (content?.trim()) parts.push({ type: 'text', text: content })
  for (const block of objects(bubble['codeBlocks'])) {
    const code = text(block['content'])
    if (code && !content?.includes(code.trim()))
      parts.push({ type: 'code', text: code, language: str(block['languageId']) ?? '' })
  }
  const tool = obj(bubble['toolFormerData'])
  if (tool?.['name']) parts.push(...toolParts(tool['name'], tool['rawArgs'] || tool['params'], tool['result'] ?? tool['error']))
  const { type = null } = bubble
  const shown = type === 1 || type === 2 || !content ? parts : unknownMessage({ type, text: content })
  return buildMessage(type === 1 ? 'user' : type === 2 ? 'assistant' : 'unknown', shown, {
    id: text(bubble['bubbleId']),
    time: time(bubble['createdAt'] ?? obj(bubble['timingInfo'])?.['clientRpcSendTime']),
    model: text(obj(bubble['modelInfo'])?.['modelName']),
  })
}
