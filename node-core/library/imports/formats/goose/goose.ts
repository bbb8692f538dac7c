/** Imports Goose's `sessions.db`. */
import type { Json, JsonObject, Message, Part } from '../../../../contract/content.ts'
import { fieldsOf, jsonIn } from '../../reading/database.ts'
import { arr, obj, objects, str, text, time } from '../fields.ts'
import type { Format, FormatContext } from '../format.ts'
import { projectAt } from '../message-builders.ts'
import { contentParts, outputText, toolParts } from '../shared/content-parts.ts'
import { brokenRow, databaseFormat, emptyChat } from '../shared/database-format.ts'
import { markInjected, separateInjected } from '../shared/injected.ts'
import { buildMessage, digestOf, linearConversation } from '../shared/linear.ts'
import { withSubagents } from '../shared/subagents.ts'
import { unknownMessage } from '../shared/unknown.ts'
import { speakerOf } from '../speakers.ts'

export const goose: Format = databaseFormat({
  source: 'goose',
  layouts: [{ sessions: ['id', 'working_dir'], messages: ['session_id', 'role', 'content_json', 'created_timestamp'] }],
  read(database, path, context) {
    const messagesOf = database.rowsBy('messages', 'session_id', 'created_timestamp, rowid')
    const sessions = database.all('SELECT * FROM sessions').map(fieldsOf)
    return withSubagents(
      sessions.map((row) => ({ id: String(row['id']), parent: text(row['parent_session_id']), ref: path, row })),
      async function* ({ id, row }) {
        const messages: Message[] = []
        for (const message of messagesOf(id)) {
          const content = jsonIn(message['content_json'])
          if (content === undefined) yield brokenRow(path, id)
          else messages.push(await readMessage(fieldsOf(message), content, context))
        }
        const name = text(row['name']) ?? text(row['description'])
        const title = /^(?:CLI Session|New Chat|New session.*)$/i.test(name ?? '') ? undefined : name
        if (title && messages.length === 0) yield emptyChat(path, title)
        const created = time(row['created_at'])
        return separateInjected(
          linearConversation('goose', messages, {
            // Ids are a day and a counter, so they repeat between computers.
            key: `${id}/${created}`,
            title,
            created,
            updated: time(row['updated_at']),
            model: text(obj(jsonIn(str(row['model_config_json'])))?.['model_name']),
            project: projectAt(row['working_dir']),
          }),
        )
      },
      context,
    )
  },
})

async function readMessage(row: JsonObject, content: Json, context: FormatContext): Promise<Message> {
  const parts: Part[] = []
  for (const block of arr(content) ?? [content]) parts.push(...(await blockParts(block, context)))
  const results = parts.length > 0 && parts.every(({ type }) => type === 'tool-result')
  const at = time(row['created_timestamp'])
  // Compaction deletes and inserts a session's rows, so their numbers are no ids.
  const id = digestOf([at, row['role'], content])
  const role = results ? 'tool' : speakerOf(row['role'])
  const facts = { id, time: at }
  const message =
    role === 'unknown'
      ? buildMessage('system', unknownMessage({ role: row['role'] ?? null, content }), facts)
      : buildMessage(role, parts, facts)
  if (obj(jsonIn(str(row['metadata_json'])))?.['userVisible'] === false) markInjected(message)
  return message
}

async function blockParts(value: Json, context: FormatContext): Promise<Part[]> {
  const block = obj(value) ?? {}
  const id = text(block['id'])
  if (block['type'] === 'toolRequest') {
    const call = obj(obj(block['toolCall'])?.['value'])
    return toolParts(call?.['name'], call?.['arguments']).map((part) => ({ ...part, ...(id && { id }) }))
  }
  if (block['type'] !== 'toolResponse') return await contentParts(value, context)
  const { value: result, error } = obj(block['toolResult']) ?? { value: block['toolResult'], error: undefined }
  const texts = objects(obj(result)?.['content'] ?? result).flatMap((piece) => text(piece['text']) ?? [])
  // A result may be written twice, for the model and for the person.
  const output = texts.length > 0 ? [...new Set(texts)].join('\n') : outputText(error ?? result)
  return [
    {
      type: 'tool-result',
      text: output,
      ...(id && { id }),
      ...((error !== undefined || obj(result)?.['isError'] === true) && { error: true }),
    },
  ]
}
