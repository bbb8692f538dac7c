/** Imports `opencode.db`. Its `message` and `part` rows hold the same JSON as an export. */
import type { JsonObject } from '../../../../contract/content.ts'
import { fieldsOf, jsonIn } from '../../reading/database.ts'
import { obj, text } from '../fields.ts'
import type { Format } from '../format.ts'
import { brokenRow, databaseFormat } from '../shared/database-format.ts'
import { withSubagents } from '../shared/subagents.ts'
import { readSession } from './opencode.ts'

export const opencodeDatabase: Format = databaseFormat({
  source: 'opencode',
  tables: { session: ['id'], message: ['id', 'session_id', 'time_created', 'data'], part: ['id', 'message_id', 'data'] },
  read(database, path, context) {
    const messagesOf = database.rowsBy('message', 'session_id', 'time_created, id')
    const partsOf = database.rowsBy('part', 'message_id', 'id')
    const sessions = database.all('SELECT * FROM session').map(fieldsOf)
    return withSubagents(
      sessions.map((row) => ({ id: String(row['id']), parent: text(row['parent_id']), ref: path, row })),
      async function* ({ id, row }) {
        const messages: JsonObject[] = []
        for (const message of messagesOf(id)) {
          const info = obj(jsonIn(message['data']))
          if (!info) yield brokenRow(path, String(message['id']))
          const parts: JsonObject[] = []
          for (const part of partsOf(String(message['id']))) {
            const data = obj(jsonIn(part['data']))
            if (data) parts.push(data)
            else yield brokenRow(path, String(part['id']))
          }
          messages.push({ info: { ...info, id: String(message['id']) }, parts })
        }
        const time = { created: row['time_created'] ?? null, updated: row['time_updated'] ?? null }
        return await readSession({ ...row, time }, messages, context)
      },
      context,
    )
  },
})
