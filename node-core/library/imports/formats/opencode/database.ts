/** Imports `opencode.db`. */
import { text } from '../fields.ts'
import type { Format } from '../format.ts'
import { brokenRow, databaseFormat, emptyChat } from '../shared/database-format.ts'
import { withSubagents } from '../shared/subagents.ts'
import { readSession, titleOf } from './opencode.ts'
import { opencodeLayouts, otherOpencodeTables, sessionReader, sessionRows } from './tables.ts'

export const opencodeDatabase: Format = databaseFormat({
  source: 'opencode',
  layouts: opencodeLayouts,
  otherTables: otherOpencodeTables,
  read(database, path, context) {
    const load = sessionReader(database)
    return withSubagents(
      sessionRows(database).map((row) => ({ id: String(row['id']), parent: text(row['parent_id']), ref: path, row })),
      async function* ({ row }) {
        const { session, broken } = load(row)
        for (const id of broken) yield brokenRow(path, id)
        const conversation = await readSession(session, context, true)
        const title = titleOf(row)
        if (title && !conversation) yield emptyChat(path, title)
        return conversation
      },
      context,
    )
  },
})
