/** Finds a conversation by the id that its agent gave the session. It reads only the library, so the agent's file may be gone. */
import type { ContextWith } from '../../base/feature.ts'
import { attempt } from '../../contract/attempt.ts'
import { type Source, sources } from '../../contract/content.ts'
import { VivimError } from '../../contract/errors.ts'
import { type ConversationId, type Did, toBase32 } from '../../contract/ids.ts'
import { sessionSources } from '../../contract/library/sources.ts'
import { headOf, rowColumns, type StoredRow, sourceOf, states } from '../../library/conversations/index.ts'

/** Error: `not-found`. */
export async function findSession(
  { reader, keysOf, accountOf }: ContextWith<'storage'>,
  account: Did,
  session: string,
): Promise<{ id: ConversationId; source: Source }> {
  const { id } = accountOf(account)
  const rows = await reader.all<StoredRow>(
    `SELECT ${rowColumns} FROM conversation
      WHERE account = ? AND state = ${states.shown} AND source IN (SELECT value FROM json_each(?)) ORDER BY updated DESC`,
    [id, JSON.stringify(sessionSources.map((source) => sources.indexOf(source)))],
  )
  // Gemini CLI's keys go on after the session's id, and so may a subagent's.
  const matches = rows.flatMap((row) => {
    const head = attempt(() => headOf(id, keysOf(id), row))
    return head?.key.split('/')[0] === session ? { row, head } : []
  })
  const found = matches.find(({ head }) => head.key === session) ?? matches[0]
  if (!found) throw new VivimError('not-found', 'The library has no session with that id. “vivim list” shows what it has.')
  return { id: toBase32(found.head.id) as ConversationId, source: sourceOf(found.row) }
}
