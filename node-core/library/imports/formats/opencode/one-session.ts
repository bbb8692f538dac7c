/** Finds and reads one session in `opencode.db`, without reading the others. */
import { VivimError } from '../../../../contract/errors.ts'
import { openSnapshot, type Snapshot } from '../../reading/database.ts'
import { plainFile } from '../../reading/export-file.ts'
import { fileAccess } from '../../reading/local.ts'
import { num, obj, objects } from '../fields.ts'
import { hasColumns, newerTables } from '../shared/tables.ts'
import { opencodeLayouts, otherOpencodeTables, sessionReader, sessionRows } from './tables.ts'

async function reading<T>(path: string, work: (database: Snapshot) => T): Promise<T> {
  const access = await fileAccess(path)
  try {
    using database = await openSnapshot(plainFile(path, access))
    return work(database)
  } finally {
    await access.close()
  }
}

const damaged = (path: string, why: string): VivimError =>
  new VivimError('import-damaged', `opencode’s sessions in ${path} cannot be read: ${why}.`)

/** Errors: `import-damaged`, `database-locked`. */
export const newestSession = (path: string, folder: string): Promise<{ id: string; updated: number } | undefined> =>
  reading(path, (database) => {
    const isKnown = opencodeLayouts.some((layout) => hasColumns(database.tables, layout))
    const [row] = (isKnown ? sessionRows(database, ['directory', folder]) : [])
      .filter((one) => !one['parent_id'])
      .sort((a, b) => (num(b['time_updated']) ?? 0) - (num(a['time_updated']) ?? 0))
    if (!row && (!isKnown || newerTables(database, opencodeLayouts, otherOpencodeTables).length > 0))
      throw damaged(path, 'a newer version may have written them')
    return row && { id: String(row['id']), updated: num(row['time_updated']) ?? 0 }
  })

function stateOf(database: Snapshot, id: string): { size: number; changed: number } | undefined {
  const [row] = sessionRows(database, ['id', id])
  if (!row) return undefined
  const state = { size: 0, changed: num(row['time_updated']) ?? 0 }
  for (const table of ['message', 'session_message', 'session_part'].filter((name) =>
    database.tables.get(name)?.includes('time_updated'),
  )) {
    const [found] = database.all(`SELECT count(*) AS size, max(time_updated) AS changed FROM ${table} WHERE session_id = ?`, id)
    state.size += Number(found?.['size'])
    state.changed = Math.max(state.changed, Number(found?.['changed']))
  }
  return state
}

/** A session's number of messages and the time of its last change. Undefined if it is gone. */
export const sessionState = (path: string, id: string): Promise<ReturnType<typeof stateOf>> =>
  reading(path, (database) => stateOf(database, id))

/**
 * One session as JSON that the `opencode` format reads. `finishedOnly` leaves out an answer that is still being written, because
 * half a secret would not be detected. Errors: `import-damaged`, `database-locked`.
 */
export const exportedSession = (path: string, id: string, { finishedOnly = false } = {}): Promise<string> =>
  reading(path, (database) => {
    const [row] = sessionRows(database, ['id', id])
    if (!row) throw damaged(path, `the session ${id} is gone`)
    const { session, broken } = sessionReader(database)(row)
    if (broken.length > 0) throw damaged(path, `the row ${broken[0]} is not valid JSON`)
    const messages = objects(session['messages'])
    const { role, type, time } = obj(messages.at(-1)?.['info']) ?? messages.at(-1) ?? {}
    if (finishedOnly && (role ?? type) === 'assistant' && !obj(time)?.['completed']) messages.pop()
    return JSON.stringify({ ...session, messages })
  })

/** Whether only opencode 1 has used this database. Errors: `import-damaged`, `database-locked`. */
export const isOfVersionOne = (path: string): Promise<boolean> =>
  reading(path, ({ tables }) => tables.has('session') && !tables.has('session_v2'))
