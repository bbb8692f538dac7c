/** Imports the newest agent session of the current folder. */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { allowSqliteUris } from '../../../adapters/storage-sqlite/uris.ts'
import { sessionFinders } from '../../../assistants/continuing/last-session.ts'
import type { AgentHost } from '../../../assistants/host.ts'
import type { AgentClient } from '../../../contract/api/library/agents.ts'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { ConversationId } from '../../../contract/ids.ts'
import type { NodeClient, OutputOf } from '../../client/client.ts'
import { workingFolder } from '../working-folder.ts'

interface Candidate {
  program: string
  updated: number
  /** The conversation's key, if the import holds others too. */
  key?: string | undefined
  start(node: NodeClient, signal: AbortSignal): Promise<OutputOf<'imports.open'>>
}

/** Finds the folder's newest session in opencode's database. Errors: `import-damaged`, `database-locked`. */
async function opencodeSession({ agentFolders }: AgentHost, folder: string): Promise<Candidate | undefined> {
  const path = join(agentFolders.opencodeData, 'opencode.db')
  if (!existsSync(path)) return undefined
  allowSqliteUris()
  const { exportedSession, newestSession } = await import('../../../library/imports/formats/opencode/one-session.ts')
  const found = await newestSession(path, folder)
  if (!found) return undefined
  const start: Candidate['start'] = async (node, signal) =>
    node.upload(
      'imports.upload',
      { name: `${found.id}.json` },
      Readable.from([Buffer.from(await exportedSession(path, found.id))]),
      signal,
    )
  return { program: 'opencode', updated: found.updated, start }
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
    if (!file) return []
    const start: Candidate['start'] = async () =>
      node.call('imports.open', { paths: (await file.thread?.files()) ?? [file.path] }, signal)
    return [{ program, updated: file.updated, key: file.thread?.key, start }]
  })
  const notes: string[] = []
  try {
    const opencode = (only ?? 'opencode') === 'opencode' && (await opencodeSession(host, folder))
    if (opencode) candidates.push(opencode)
  } catch (error) {
    // One program's unreadable sessions must not block those of the others.
    if (candidates.length === 0 || !isVivimError(error)) throw error
    notes.push(`opencode’s sessions were not considered. ${error.detail ?? error.message}`)
  }
  const [newest] = candidates.sort((a, b) => b.updated - a.updated)
  if (!newest)
    throw new VivimError('not-found', `No session of Codex, Claude Code, Gemini CLI or opencode was started in ${folder}.`)
  const run = { import: (await newest.start(node, signal)).id }
  for await (const { event } of node.events('imports.events', run, signal)) if (event === 'done') break
  const { state, error, conversations, warnings } = await node.call('imports.report', run, signal)
  const { items } = await node.call('conversations.list', { ...run, unchanged: true, limit: 200 }, signal)
  // A fork is imported with the threads that it was forked from.
  let imported = newest.key === undefined ? items[0] : undefined
  for (const item of items)
    if (!imported && (await node.call('conversations.get', { conversation: item.id }, signal)).key === newest.key) imported = item
  if (!imported && conversations.deleted)
    throw new VivimError(
      'not-found',
      `You deleted the newest session, of ${newest.program}. “vivim import --restore-deleted” brings it back.`,
    )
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
    warnings: [...notes, ...warnings.map(({ ref, reason }) => `${ref}: ${reason}.`)],
  }
}
