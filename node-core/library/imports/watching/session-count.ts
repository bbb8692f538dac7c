/** Counts the sessions in a folder. A database holds many, and a Codex thread may have several files. */
import { join } from 'node:path'
import { attempt } from '../../../contract/attempt.ts'
import { rolloutIds } from '../../../text/rollout-names.ts'
import { databaseOwner } from '../reading/names.ts'
import type { ScannedFile } from './rules.ts'

/** By program: the tables that may exist, and the ids of the main sessions in each. */
const sessionIds: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  opencode: {
    session: 'SELECT id FROM session WHERE parent_id IS NULL',
    session_v2: 'SELECT id FROM session_v2 WHERE parent_id IS NULL',
  },
  goose: { sessions: 'SELECT id FROM sessions' },
  zed: { threads: 'SELECT id FROM threads' },
  cursor: { cursorDiskKV: "SELECT key FROM cursorDiskKV WHERE key > 'composerData:' AND key < 'composerData;'" },
}

/** Reads only ids, and never waits for a lock. A database that cannot be read now counts as one session. */
async function sessionsIn(path: string, program: string): Promise<number> {
  const { openLocal } = await import('../reading/database.ts')
  const database = await openLocal(path, 0).catch(() => undefined)
  const count = attempt(() => {
    // A view would run the file's own SQL.
    const isTable = database?.prepare("SELECT 1 FROM sqlite_schema WHERE type = 'table' AND rootpage > 0 AND name = ?")
    const queries = Object.entries(sessionIds[program] ?? {}).flatMap(([table, query]) => (isTable?.get(table) ? query : []))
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

const isSessionFile = (path: string): boolean =>
  /\.jsonl?$/i.test(path) && !/(?:^|\/)(?:agent-[^/]*$|subagents\/|tool-results\/)/i.test(path)

export async function countSessions(folder: string, files: readonly ScannedFile[]): Promise<number> {
  const names = new Set<string>()
  let inDatabases = 0
  for (const { path } of files) {
    const program = databaseOwner(path)
    if (program) inDatabases += await sessionsIn(join(folder, path), program)
    else if (isSessionFile(path)) names.add(rolloutIds(path)?.thread ?? path)
  }
  return names.size + inDatabases
}
