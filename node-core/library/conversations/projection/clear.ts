/** Removes chunk payloads and a conversation's rows, search documents, facets and blob references. */

import { isListedChunk } from '../../../log/damage/rows.ts'
import { dropChunks } from '../../../log/erase.ts'
import type { Reader, Transaction } from '../../../ports/storage.ts'
import { removeFacets } from '../facets/facets.ts'
import { releaseBlobs } from '../files/blob-uses.ts'
import type { ApplyContext } from './apply-context.ts'

/** Drops chunks and marks them permanently deleted. */
export async function deleteChunks(tx: Transaction, account: number, chunks: readonly number[]): Promise<void> {
  for (const chunk of chunks) {
    await tx.run(
      'INSERT INTO chunk_named (account, chunk, deleted) VALUES (?, ?, 1) ON CONFLICT (account, chunk) DO UPDATE SET deleted = 1',
      [account, chunk],
    )
    await tx.run('DELETE FROM vouch_awaited WHERE account = ? AND chunk = ?', [account, chunk])
    await tx.run('DELETE FROM chunk_left WHERE account = ? AND chunk = ?', [account, chunk])
  }
  await dropChunks(tx, account, chunks, 'library.conversation-deleted')
}

/** Queues a chunk that refers to deleted content for the next tombstone. */
export const markLeftover = (tx: Transaction, account: number, chunk: number) =>
  tx.run(insertLeft, [account, chunk, account, chunk])
const insertLeft = `INSERT INTO chunk_left (account, chunk) SELECT ?, ?
  WHERE NOT EXISTS (SELECT 1 FROM chunk_named n WHERE n.account = ? AND n.chunk = ? AND n.deleted = 1) ON CONFLICT DO NOTHING`

type ClearContext = Pick<ApplyContext, 'tx' | 'event' | 'keys' | 'documents'>

/** Per-conversation tables, other than `conversation` and `facet`. */
const conversationTables = [
  'conversation_tree',
  'conversation_vector',
  'contribution',
  'vouch',
  'import_item',
  'imported_session',
  'tagging',
  'note',
  'said_chunk',
] as const

/** Removes all of a conversation's data except its row. */
export async function clearConversation(within: ClearContext, local: number): Promise<void> {
  const { tx, event, documents } = within
  const { account } = event
  await documents.remove(tx, account, local, 'all')
  await releaseBlobs(within, local)
  for (const table of conversationTables)
    await tx.run(`DELETE FROM ${table} WHERE account = ? AND conversation = ?`, [account, local])
  await removeFacets(tx, event, local)
}

/** Queues a deleted conversation's remaining chunks, written concurrently elsewhere, for the next tombstone. */
export const markAllLeftover = (tx: Transaction, account: number, local: number) =>
  tx.run(
    `INSERT INTO chunk_left (account, chunk) SELECT k.account, k.id ${payloadOf} ON CONFLICT DO NOTHING`,
    payloadParameters(account, local),
  )

/**
 * SQL fragment selecting a conversation's stored chunks as `k`. Parameters: {@link payloadParameters}. With a plain `UNION`, SQLite
 * would read all of the account's contributions in the order of their chunks, unless it has current statistics.
 */
const payloadOf = `FROM chunk k WHERE k.id IN (${['contribution', 'said_chunk', 'tagging']
  .map((table) => `SELECT chunk FROM ${table} WHERE account = ? AND conversation = ?`)
  .join(' UNION ALL ')}) AND k.account = ? AND (k.sealed IS NOT NULL OR ${isListedChunk('k.id')})`
const payloadParameters = (account: number, local: number) => [account, local, account, local, account, local, account, account]

/** Digests of all stored chunks of a conversation. */
export const digestsOf = (reader: Reader, account: number, local: number) =>
  reader.all<{ digest: Uint8Array }>(`SELECT k.digest ${payloadOf}`, payloadParameters(account, local))

/** Removes a superseded incarnation, including its row. */
export async function removeIncarnation(context: ClearContext, local: number): Promise<void> {
  await markAllLeftover(context.tx, context.event.account, local)
  await clearConversation(context, local)
  await context.tx.run('DELETE FROM conversation WHERE account = ? AND id = ?', [context.event.account, local])
}
