/** Imports the newest agent session of the current folder. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import type { AgentClient } from '../../../contract/api/library/agents.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { ConversationId } from '../../../contract/ids.ts'
import type { AgentHost } from '../../../library/agents/host.ts'
import { sessionFinders } from '../../../library/agents/last-session.ts'
import type { NodeClient, OutputOf } from '../../client/client.ts'
import { workingFolder } from '../working-folder.ts'

interface Candidate {
  program: string
  updated: number
  start(node: NodeClient, signal: AbortSignal): Promise<OutputOf<'imports.open'>>
}
interface Row {
  id: string
  data: string
}

/** Reads one session from opencode's database, in the shape of `opencode export`. */
async function opencodeSession({ agentFolders }: AgentHost, folder: string): Promise<Candidate | undefined> {
  const path = join(agentFolders.opencodeData, 'opencode.db')
  if (!existsSync(path)) return undefined
  const { default: Database } = await import('better-sqlite3')
  function read<T>(work: (database: InstanceType<typeof Database>) => T): T {
    let database: InstanceType<typeof Database> | undefined
    try {
      database = new Database(path, { readonly: true })
      return work(database)
    } catch (cause) {
      throw new VivimError('import-damaged', `opencode’s sessions in ${path} cannot be read.`, { cause })
    } finally {
      database?.close()
    }
  }
  const session = read((database) =>
    database
      .prepare<[string], { id: string; title: string; created: number; updated: number }>(
        `SELECT id, title, time_created AS created, time_updated AS updated FROM session
         WHERE directory = ? AND parent_id IS NULL ORDER BY time_updated DESC LIMIT 1`,
      )
      .get(folder),
  )
  if (!session) return undefined
  const { id, title, created, updated } = session
  const withId = (row: Row): object => ({ ...JSON.parse(row.data), id: row.id })
  function start(node: NodeClient, signal: AbortSignal) {
    const messages = read((database) => {
      const parts = database.prepare<[string], Row>('SELECT id, data FROM part WHERE message_id = ? ORDER BY id')
      const rows = database
        .prepare<[string], Row>('SELECT id, data FROM message WHERE session_id = ? ORDER BY time_created, id')
        .all(id)
      return rows.map((row) => ({ info: withId(row), parts: parts.all(row.id).map(withId) }))
    })
    const json = JSON.stringify({ info: { id, title, directory: folder, time: { created, updated } }, messages })
    return node.upload('imports.upload', { name: `${id}.json` }, Readable.from([Buffer.from(json)]), signal)
  }
  return { program: 'opencode', updated, start }
}

/** The clients whose sessions can be found. */
export const hasSessions = (client: string | undefined): client is AgentClient =>
  client === 'opencode' || (client ?? '') in sessionFinders

/** Errors: `not-found`, and `import-damaged` unless the whole session could be read. */
export async function importLastSession(
  node: NodeClient,
  host: AgentHost,
  signal: AbortSignal,
  only?: AgentClient,
): Promise<{ id: ConversationId; program: string; title: string | null; warnings: string[] }> {
  const folder = workingFolder()
  const candidates = Object.entries(sessionFinders).flatMap(([program, find]): Candidate[] => {
    const file = (only ?? program) === program && find(host, folder)
    return file
      ? [{ program, updated: file.updated, start: () => node.call('imports.open', { paths: [file.path] }, signal) }]
      : []
  })
  const opencode = (only ?? 'opencode') === 'opencode' && (await opencodeSession(host, folder))
  const [newest] = [...candidates, ...(opencode ? [opencode] : [])].sort((a, b) => b.updated - a.updated)
  if (!newest)
    throw new VivimError('not-found', `No session of Codex, Claude Code, Gemini CLI or opencode was started in ${folder}.`)
  const run = { import: (await newest.start(node, signal)).id }
  for await (const { event } of node.events('imports.events', run, signal)) if (event === 'done') break
  const { state, error, conversations, warnings } = await node.call('imports.report', run, signal)
  const [imported] = (await node.call('conversations.list', { ...run, unchanged: true }, signal)).items
  const [damage] = conversations.unreadable
  if (state !== 'done' || !imported || damage) {
    const reason = error?.detail ?? (damage ? `${damage.ref}: ${damage.reason}.` : 'It has no messages.')
    const next = imported ? ` “vivim share ${imported.id}” shares what could be read.` : ''
    throw new VivimError('import-damaged', `The newest session, of ${newest.program}, could not be read whole. ${reason}${next}`)
  }
  return {
    id: imported.id,
    program: newest.program,
    title: imported.title,
    warnings: warnings.map(({ ref, reason }) => `${ref}: ${reason}.`),
  }
}
