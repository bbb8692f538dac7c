/** Updates the index inside the append transaction, so new content is searchable immediately. */
import type { Transaction } from '../../ports/storage.ts'
import type { PreparedSegment } from './segments/prepare.ts'
import { bumpVersion, dead, everyOrdinal, insertBlock, insertSegmentRow, live, nextVersion } from './tables.ts'

/** Inserts a prepared segment. Delete the documents it replaces first, in the same transaction. */
export async function insertSegment(tx: Transaction, account: number, prepared: PreparedSegment): Promise<void> {
  if (prepared.documents === 0) return
  const bytes = prepared.blocks.reduce((sum, { sealed }) => sum + sealed.length, 0)
  await tx.run(insertSegmentRow, [account, prepared.id, await nextVersion(tx, account), prepared.documents, bytes, live])
  for (const { number, sealed } of prepared.blocks) await tx.run(insertBlock, [account, prepared.id, number, sealed])
}

/**
 * Hides documents from search immediately; a later merge erases them from disk. Documents inserted afterwards with the same
 * ids are unaffected.
 */
export async function deleteDocuments(
  tx: Transaction,
  account: number,
  conversation: number,
  ordinals: readonly number[] | 'all',
): Promise<void> {
  await tx.run(bumpVersion, [account])
  for (const ordinal of ordinals === 'all' ? [everyOrdinal] : ordinals) {
    await tx.run(insertDeletion, [conversation, ordinal, account])
  }
}

/** Empties an account's index immediately. {@link removeDead} (remove.ts) reclaims the space later. */
export async function clearAccount(tx: Transaction, account: number): Promise<void> {
  await tx.run(bumpVersion, [account])
  await tx.run('UPDATE search_segment SET state = ? WHERE account = ?', [dead, account])
  await tx.run('DELETE FROM search_deleted WHERE account = ?', [account])
}

const insertDeletion = `INSERT INTO search_deleted (account, before_seq, conversation, ordinal)
SELECT account, version, ?, ? FROM search_state WHERE account = ? ON CONFLICT DO NOTHING`
