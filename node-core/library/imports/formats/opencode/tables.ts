/**
 * Reads sessions from `opencode.db` in the shape of an export. opencode 1 writes `session`, `message` and `part`. opencode 2
 * copies them, with their ids, to `session_v2` and `session_message`, and leaves the old tables as they were.
 */
import type { JsonObject } from '../../../../contract/content.ts'
import { fieldsOf, jsonIn, type Row, type Snapshot } from '../../reading/database.ts'
import { num, obj, objects } from '../fields.ts'
import { hasColumns, type Layout, newerTables } from '../shared/tables.ts'

const parts = { message: ['id', 'session_id', 'time_created', 'data'], part: ['id', 'message_id', 'data'] }
const typed = { session_message: ['id', 'session_id', 'type', 'seq', 'data'] }
/** From opencode 2.4, these rows are the start of an answer's content. */
const typedParts = { session_part: ['message_id', 'ordinal', 'data'] }
export const opencodeLayouts: readonly Layout[] = [
  { session: ['id'], ...parts },
  { session_v2: ['id'], ...typed },
  { session: ['id'], ...typed },
  { session_v2: ['id'], ...typed, ...typedParts },
]
/** Queues, settings and logs. `session_share` holds secrets. */
export const otherOpencodeTables =
  /^(?:session_(?:share|input|inbox|pending|entry|context_epoch)|todo|permission|event|instruction_(?:entry|state|checkpoint))$/

/** One row for each session, from the table that changed it last. */
export function sessionRows({ tables, all }: Snapshot, where?: [column: 'id' | 'directory', value: string]): JsonObject[] {
  const rows = new Map<unknown, JsonObject>()
  for (const table of ['session', 'session_v2'].filter((name) => tables.has(name))) {
    const found = where ? all(`SELECT * FROM ${table} WHERE ${where[0]} = ?`, where[1]) : all(`SELECT * FROM ${table}`)
    for (const row of found.map(fieldsOf))
      if ((num(row['time_updated']) ?? 0) >= (num(rows.get(row['id'])?.['time_updated']) ?? 0)) rows.set(row['id'], row)
  }
  return [...rows.values()]
}

/** Returns a function that loads a session, and the ids of its rows whose JSON cannot be read. */
export function sessionReader(database: Snapshot): (row: JsonObject) => { session: JsonObject; broken: string[] } {
  const { tables, all, rowsBy } = database
  const none = (): Row[] => []
  const messagesOf = hasColumns(tables, parts) ? rowsBy('message', 'session_id', 'time_created, id') : none
  const partsOf = hasColumns(tables, parts) ? rowsBy('part', 'message_id', 'id') : none
  const typedOf = hasColumns(tables, typed) ? rowsBy('session_message', 'session_id', 'seq') : none
  const typedPartsOf = hasColumns(tables, typedParts) ? rowsBy('session_part', 'message_id', 'ordinal') : none
  const newer = newerTables(database, opencodeLayouts, otherOpencodeTables)
  const unknown = newer
    .filter(({ name }) => tables.get(name)?.includes('session_id'))
    .map(({ name }) => ({ table: name, rowsOf: rowsBy(name, 'session_id', 'rowid') }))
  return (row) => {
    const id = String(row['id'])
    const broken: string[] = []
    function dataOf(one: Row): JsonObject | undefined {
      const data = obj(jsonIn(one['data']))
      if (!data) broken.push(String(one['id']))
      return data && { ...data, id: String(one['id']) }
    }
    const old = messagesOf(id).map((one) => ({
      info: dataOf(one) ?? { id: String(one['id']) },
      parts: partsOf(String(one['id'])).flatMap((part) => dataOf(part) ?? []),
    }))
    const current = typedOf(id).flatMap((one) => {
      const data = dataOf(one)
      if (!data) return []
      const stored = typedPartsOf(String(one['id'])).flatMap((row) => {
        const part = obj(jsonIn(row['data']))
        if (!part) broken.push(`${one['id']} part ${row['ordinal']}`)
        return part ? { type: String(row['type']), ...part } : []
      })
      return {
        ...data,
        type: String(one['type']),
        ...(stored.length > 0 && { content: [...stored, ...objects(data['content'])] }),
      }
    })
    // opencode 1 also writes some rows to the new table, and may be used again after an upgrade.
    const [upgraded] = tables.has('session_v2') && current.length > 0 ? all('SELECT * FROM session_v2 WHERE id = ?', id) : []
    const usesOld = old.length > 0 && (!upgraded || Number(upgraded['time_updated']) < Number(row['time_updated']))
    const time = { created: row['time_created'] ?? null, updated: row['time_updated'] ?? null }
    const session = {
      info: { ...row, time },
      messages: usesOld ? old : current,
      otherMessages: usesOld ? (upgraded ? current : []) : old,
      unknownRows: unknown.flatMap(({ table, rowsOf }) => rowsOf(id).map((one) => ({ ...fieldsOf(one), table }))),
      newerTables: newer.length > 0,
    }
    return { session, broken }
  }
}
