/** Finds and reads one session in `opencode.db`, without reading the others. */
import { VivimError } from '../../../../contract/errors.ts'
import { openSnapshot, type Snapshot } from '../../reading/database.ts'
import { plainFile } from '../../reading/export-file.ts'
import { fileAccess } from '../../reading/local.ts'
import { num } from '../fields.ts'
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

/** One session as JSON that the `opencode` format reads. Errors: `import-damaged`, `database-locked`. */
export const exportedSession = (path: string, id: string): Promise<string> =>
  reading(path, (database) => {
    const [row] = sessionRows(database, ['id', id])
    if (!row) throw damaged(path, `the session ${id} is gone`)
    const { session, broken } = sessionReader(database)(row)
    if (broken.length > 0) throw damaged(path, `the row ${broken[0]} is not valid JSON`)
    return JSON.stringify(session)
  })
