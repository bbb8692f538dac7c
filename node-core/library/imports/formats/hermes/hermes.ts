/** Imports the `state.db` of Hermes Agent. Its messages have the shape of OpenAI's API. */
import type { JsonObject, Message } from '../../../../contract/content.ts'
import { fieldsOf, jsonIn } from '../../reading/database.ts'
import { obj, objects, str, text, time } from '../fields.ts'
import type { Format, FormatContext } from '../format.ts'
import { parsedJson, projectAt } from '../message-builders.ts'
import { contentParts } from '../shared/content-parts.ts'
import { databaseFormat, emptyChat } from '../shared/database-format.ts'
import { markInjected, separateInjected } from '../shared/injected.ts'
import { buildMessage, digestOf, linearConversation } from '../shared/linear.ts'
import { withSubagents } from '../shared/subagents.ts'
import { speakerOrSystem } from '../speakers.ts'

export const hermes: Format = databaseFormat({
  source: 'hermes',
  layouts: [{ sessions: ['id', 'source', 'started_at'], messages: ['session_id', 'role', 'content', 'tool_calls', 'timestamp'] }],
  otherTables: /^(?:messages_fts|session_model_usage|session_turn_leases|compression_locks|gateway_|async_delegations|delivery_)/,
  read(database, path, context) {
    const rowsOf = database.rowsBy('messages', 'session_id', 'rowid')
    const sessions = new Map(
      database
        .all('SELECT * FROM sessions')
        .map(fieldsOf)
        .map((row) => [String(row['id']), row]),
    )
    return withSubagents(
      [...sessions].map(([id, row]) => ({ id, parent: delegatorOf(row, sessions), ref: path, row })),
      async function* ({ id, row }) {
        const messages: Message[] = []
        for (const one of withoutCopies(rowsOf(id).map(fieldsOf))) messages.push(await readMessage(one, context))
        const title = text(row['title'])
        if (title && messages.every(({ parts }) => parts.length === 0)) yield emptyChat(path, title)
        return separateInjected(
          linearConversation(
            'hermes',
            messages.filter(({ parts }) => parts.length > 0),
            {
              key: id,
              title,
              created: time(row['started_at']),
              model: text(row['model']),
              project: projectAt(row['cwd']),
            },
          ),
        )
      },
      context,
    )
  },
})

/** A session that continues or branches off another names it as its parent too, but starts after that one has ended. */
function delegatorOf(row: JsonObject, sessions: ReadonlyMap<string, JsonObject>): string | undefined {
  const id = text(row['parent_session_id'])
  const settings = obj(jsonIn(str(row['model_config']))) ?? {}
  const parentEnd = time(sessions.get(id ?? '')?.['ended_at']) ?? Infinity
  const ranInside = !settings['_branched_from'] && (time(row['started_at']) ?? 0) < parentEnd
  return settings['_delegate_from'] || row['source'] === 'subagent' || ranInside ? id : undefined
}

const isSummary = (row: JsonObject | undefined): boolean =>
  Boolean(row?.['_compressed_summary']) || /^\s*\[CONTEXT (?:COMPACTION|SUMMARY)/.test(str(row?.['content']) ?? '')

/** Compaction keeps the earlier rows, and writes its summary between copies of the first and the last of them. */
function withoutCopies(rows: readonly JsonObject[]): JsonObject[] {
  if (!rows.some(isSummary)) return [...rows]
  const seen = new Set<string>()
  const repeats = rows.map(({ role, content, tool_calls, tool_call_id }) => {
    const key = digestOf([role, tool_call_id ?? content, tool_calls])
    return seen.size === seen.add(key).size
  })
  const copies = new Set<number>()
  for (const [at, row] of rows.entries())
    for (const step of isSummary(row) ? [-1, 1] : [])
      for (let n = at + step; repeats[n] && !copies.has(n); n += step) copies.add(n)
  return rows.filter((_, at) => !copies.has(at))
}

/** Hermes starts what it writes in the user's role with a label, such as `[SYSTEM: …` before a skill. */
const ownLabel = /^\s*\[(?:SYSTEM|System(?: note)?:|IMPORTANT:|ASYNC DELEGATION|Your active task list)/
/** Content that is not plain text has this before its JSON. */
const JSON_MARK = '\0json:'

async function readMessage(row: JsonObject, context: FormatContext): Promise<Message> {
  const written = str(row['content']) ?? ''
  const content = written.startsWith(JSON_MARK) ? parsedJson(written.slice(JSON_MARK.length)) : written
  const role = speakerOrSystem(row['role'])
  const result = { type: 'tool_result', tool_use_id: row['tool_call_id'] ?? null, content }
  const parts = await contentParts(role === 'tool' ? result : content, context)
  const thought = text(row['reasoning']) ?? text(row['reasoning_content'])
  if (thought) parts.unshift({ type: 'reasoning', text: thought })
  for (const call of objects(parsedJson(row['tool_calls']))) {
    const [id, { name, arguments: input }] = [text(call['id']), obj(call['function']) ?? call]
    parts.push({ type: 'tool-call', name: text(name) ?? 'tool', input: parsedJson(input), ...(id && { id }) })
  }
  // Rows are deleted and inserted again, so their numbers are no ids.
  const message = buildMessage(role, parts, { id: digestOf([row['timestamp'], role, content]), time: time(row['timestamp']) })
  const isOwn = (text(row['display_kind']) ?? 'steer') !== 'steer' || ownLabel.test(written)
  if (isSummary(row) || (role === 'user' && isOwn)) markInjected(message)
  // The model's word for an answer that is not sent.
  if (role === 'assistant' && written.trim() === '[SILENT]') message.folded = true
  // An inactive row was compacted, or else undone.
  if (row['active'] === 0 && row['compacted'] === 0) message.hidden = true
  return message
}
