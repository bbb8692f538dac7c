/**
 * Tracks files that arrive after the events referencing them, and indexes their text on arrival. A pending file may already
 * be on disk without having been checked yet.
 */

import { decode } from '@ipld/dag-cbor'
import { type AwaitedBlob, awaitedPlace, blobName } from '../../../base/files/index.ts'
import type { Message } from '../../../contract/content.ts'
import type { Did } from '../../../contract/ids.ts'
import { openCell } from '../../../log/cells.ts'
import { runQuery, unlistQuery } from '../../../log/damage/rows.ts'
import { decodeChunk, openChunk } from '../../../log/encoding/chunk.ts'
import type { Documents } from '../../../ports/documents.ts'
import type { AccountKeys } from '../../../ports/sealer.ts'
import type { Reader, Transaction } from '../../../ports/storage.ts'
import { documentsOf } from '../projection/documents.ts'
import { storedContributionOf } from '../store/content.ts'
import { loadState, rowAt } from '../store/load.ts'

interface WriteContext {
  tx: Transaction
  event: { account: number }
  keys: AccountKeys
}

const select = 'SELECT sealed FROM blob_awaited WHERE account = ? AND name = ?'

/** Whether a blob is marked pending. It may nevertheless be on disk. */
export const isBlobPending = async (reader: Reader, account: number, keys: AccountKeys, id: string): Promise<boolean> =>
  (await reader.get('SELECT 1 FROM blob_awaited WHERE account = ? AND name = ?', [account, blobName(keys, id)])) !== undefined

interface ArrivalDeps {
  documents: Documents
  readBlob(owner: Did, id: string): Promise<Uint8Array>
}

/** Clears a blob's pending mark and indexes the messages that were waiting for it. */
export async function applyArrived(
  { tx, event: { account }, keys }: WriteContext,
  { documents, readBlob }: ArrivalDeps,
  owner: Did,
  id: string,
): Promise<void> {
  const name = blobName(keys, id)
  const row = await tx.get<{ sealed: Uint8Array }>(select, [account, name])
  if (!row) return
  const { unread } = openCell<AwaitedBlob>(keys, awaitedPlace(account, name, 'sealed'), row.sealed)
  await tx.run('DELETE FROM blob_awaited WHERE account = ? AND name = ?', [account, name])
  // An upgrade may have indexed its conversation without it.
  await tx.run(
    `INSERT INTO search_outdated (account, conversation) SELECT c.account, c.id FROM damage g
     JOIN conversation c ON c.account = g.account AND c.name = g.conversation WHERE g.account = ? AND g.name = ? ON CONFLICT DO NOTHING`,
    [account, name.toHex()],
  )
  await runQuery(tx, unlistQuery(account, { kind: 'file', name: name.toHex() }))
  if (unread.length === 0) return
  const message = decode<Message>(await readBlob(owner, id))
  for (const [local, ordinal] of unread) {
    const stored = await rowAt(tx, account, local)
    const state = stored && (await loadState(tx, account, keys, stored))
    const entry = state?.entries.find((one) => one.ordinal === ordinal)
    if (!entry || !(await isStoredInBlob({ tx, event: { account }, keys }, local, entry, id))) continue
    await documents.put(tx, account, documentsOf(local, [entry], new Map([[entry.id, message]])))
    await tx.run(newVersion, [account, account, local])
  }
}
/**
 * Versions are normally log positions. A change without an event gets a fresh negative version, which cannot collide with
 * one.
 */
const newVersion = `UPDATE conversation SET version = CASE WHEN version < 0 THEN version - 1
    ELSE -1048576 * (SELECT max(position) FROM event WHERE account = ?) END
  WHERE account = ? AND id = ?`

/** Checks that the entry's message is stored in this blob, since local ids can be reused. */
async function isStoredInBlob(
  { tx, event: { account }, keys }: WriteContext,
  local: number,
  { contribution, index }: { contribution: number; index: number },
  id: string,
): Promise<boolean> {
  const row = await tx.get<{ digest: Uint8Array; sealed: Uint8Array | null }>(
    'SELECT k.digest, k.sealed FROM contribution c JOIN chunk k ON k.account = c.account AND k.id = c.chunk WHERE c.account = ? AND c.conversation = ? AND c.n = ?',
    [account, local, contribution],
  )
  if (!row?.sealed) return false
  const stored = storedContributionOf(decodeChunk(openChunk(account, row.digest, row.sealed, keys.sealer))).messages[index]
  return stored !== undefined && 'spilled' in stored && stored.spilled === id
}
