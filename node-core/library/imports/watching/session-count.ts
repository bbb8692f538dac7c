/** Counts the sessions in a folder. A database holds many, and a Codex thread may have several files. */
import { join } from 'node:path'
import { attempt } from '../../../contract/attempt.ts'
import { filePattern } from '../../../contract/library/sources.ts'
import { rolloutIds } from '../../../text/rollout-names.ts'
import { databaseOwner } from '../reading/names.ts'
import { isExportName, type ScannedFile, sessionFolders } from './rules.ts'

/** Reads only ids, and never waits for a lock. A database that cannot be read now counts as one session. */
async function sessionsIn(path: string, sessionIds: Readonly<Record<string, string>>): Promise<number> {
  const { openLocal } = await import('../reading/database.ts')
  const database = await openLocal(path, 0).catch(() => undefined)
  const count = attempt(() => {
    // A view would run the file's own SQL.
    const isTable = database?.prepare("SELECT 1 FROM sqlite_schema WHERE type = 'table' AND rootpage > 0 AND name = ?")
    const queries = Object.entries(sessionIds).flatMap(([table, query]) => (isTable?.get(table) ? query : []))
    return Number(
      database
        ?.prepare(`SELECT count(*) FROM (${queries.join(' UNION ')})`)
        .pluck()
        .get() ?? 1,
    )
  })
  database?.close()
  return count ?? 1
}

const companion = filePattern('companions', 'manifest')
const isSessionFile = (path: string): boolean =>
  /\.jsonl?(?:\.zst)?$/i.test(path) &&
  !companion.test(path) &&
  !isExportName(path) &&
  !/(?:^|\/)(?:agent-[^/]*$|subagents\/|tool-results\/)/i.test(path)

export async function countSessions(folder: string, files: readonly ScannedFile[]): Promise<number> {
  const names = new Set<string>()
  const folderOf = sessionFolders(files.map(({ path }) => path))
  let inDatabases = 0
  for (const { path } of files) {
    const owner = databaseOwner(path)
    if (owner) inDatabases += await sessionsIn(join(folder, path), owner.sessionIds)
    else if (isSessionFile(path)) names.add(folderOf(path) ?? rolloutIds(path)?.thread ?? path)
  }
  return names.size + inDatabases
}
