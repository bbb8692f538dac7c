/** Finds the session on disk that a conversation was imported from, so that it can be read again as it grows. */
import { existsSync } from 'node:fs'
import { readdir, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import type Database from 'better-sqlite3'
import type { ContextWith } from '../../base/feature.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { ImportJobs } from '../imports/index.ts'

export interface SessionState {
  /** Bytes of a file, or messages in a database. */
  size: number
  changed: number
}
export interface SessionSource {
  /** Undefined once the session is gone. */
  state(): Promise<SessionState | undefined>
  /** Imports the session again, and waits for that. Error: `import-damaged`. */
  read(signal: AbortSignal): Promise<void>
}
/** `key` is the program's own id of the session. Undefined if this computer does not have it. */
export type FindSession = (account: Did, conversation: { source: string; key: string }) => Promise<SessionSource | undefined>

interface Row {
  id: string
  data: string
}

async function inDatabase<T>(path: string, work: (database: Database.Database) => T): Promise<T> {
  const database = new (await import('better-sqlite3')).default(path, { readonly: true })
  try {
    return work(database)
  } finally {
    database.close()
  }
}

const opencodeState = (database: Database.Database, id: string): SessionState | undefined =>
  database
    .prepare<[string], SessionState>(
      `SELECT count(m.id) AS size, max(s.time_updated, coalesce(max(m.time_updated), 0)) AS changed
       FROM session s LEFT JOIN message m ON m.session_id = s.id WHERE s.id = ? GROUP BY s.id`,
    )
    .get(id)

/** One session in the shape of `opencode export`. */
function opencodeExport(database: Database.Database, id: string): string {
  const session = database
    .prepare<[string], Record<string, unknown>>('SELECT id, title, directory, time_created AS created FROM session WHERE id = ?')
    .get(id)
  const withId = (row: Row) => ({ ...JSON.parse(row.data), id: row.id })
  const parts = database.prepare<[string], Row>('SELECT id, data FROM part WHERE message_id = ? ORDER BY id')
  const messages = database
    .prepare<[string], Row>('SELECT id, data FROM message WHERE session_id = ? ORDER BY time_created, id')
    .all(id)
    .map((row) => ({ info: withId(row), parts: parts.all(row.id).map(withId) }))
  // An answer that is still being written waits, because half a secret would not be detected.
  const last = messages.at(-1)?.info
  if (last?.role === 'assistant' && !last.time?.completed) messages.pop()
  const { created, ...info } = session ?? {}
  return JSON.stringify({ info: { ...info, time: { created, updated: opencodeState(database, id)?.changed } }, messages })
}

async function findFile(folder: string, matches: (name: string) => boolean): Promise<string | undefined> {
  const found = (await readdir(folder, { recursive: true }).catch(() => [])).find((path) => matches(basename(path)))
  return found && join(folder, found)
}

export function createSessionFinder(
  context: ContextWith<'accountOf' | 'config' | 'reader'>,
  jobs: Pick<ImportJobs, 'changed' | 'get' | 'openPaths' | 'receive'>,
): FindSession {
  const { agentFolders: folders, databaseUrl } = context.config

  function fileOf(source: string, key: string): Promise<string | undefined> | undefined {
    const [id = ''] = key.split('/')
    if (source === 'codex') return findFile(join(folders.codex, 'sessions'), (name) => name.endsWith(`-${id}.jsonl`))
    if (source === 'claude-code') return findFile(join(folders.claudeCode, 'projects'), (name) => name === `${id}.jsonl`)
    if (source !== 'gemini-cli') return undefined
    return findFile(join(folders.gemini, 'tmp'), (name) => /^session-.*-(\w{8})\.jsonl?$/.exec(name)?.[1] === id.slice(0, 8))
  }

  return async (account, { source, key }) => {
    // The computer's sessions belong to its owner, so a node with other accounts does not read them.
    if (databaseUrl !== undefined || (await context.reader.get('SELECT id FROM account WHERE did <> ?', [account])))
      return undefined
    const owner = context.accountOf(account)
    async function finished({ id }: { id: Uint8Array }, signal: AbortSignal): Promise<void> {
      while (await jobs.changed(id, signal));
      const { state, error } = (await jobs.get(owner, id)).record
      if (state !== 'done') throw new VivimError('import-damaged', error?.detail ?? 'The session could not be read.')
    }
    if (source === 'opencode') {
      const path = join(folders.opencodeData, 'opencode.db')
      const state = async () =>
        existsSync(path) ? await inDatabase(path, (database) => opencodeState(database, key)) : undefined
      async function* exported(): AsyncIterable<Uint8Array> {
        yield Buffer.from(await inDatabase(path, (database) => database.transaction(opencodeExport)(database, key)))
      }
      const read = async (signal: AbortSignal) => finished(await jobs.receive(owner, 'opencode session.json', exported()), signal)
      return (await state()) && { state, read }
    }
    const path = await fileOf(source, key)
    if (!path) return undefined
    return {
      async state() {
        const found = await stat(path).catch(() => undefined)
        return found && { size: found.size, changed: found.mtimeMs }
      },
      read: async (signal) =>
        finished(await jobs.openPaths(owner, basename(path), [basename(path)], { within: dirname(path), watched: true }), signal),
    }
  }
}
