/** Erasure of chunk payloads. Digests and envelopes stay, so the chain still verifies. */
import { libraryErasableTypes, mayErase } from '../contract/events.ts'
import type { Transaction } from '../ports/storage.ts'
import { chunksOfAccount, insertChunk } from './chunk-place.ts'
import { runQuery, unlistQuery } from './damage/rows.ts'

interface ChunkRow {
  digest: Uint8Array
  size: number
  bytes: number | null
  device: number
  type: string
}
const chunksWithEvents = 'chunk k JOIN event e ON e.account = k.account AND e.position = k.position'
const selectChunk = `SELECT k.digest, k.size, length(k.sealed) AS bytes, e.device, e.type FROM ${chunksWithEvents}
  WHERE k.id = ? AND k.account = ?`

/** Drops the payloads that a tombstone of the given type may erase, and returns their chunk ids. */
export async function dropChunks(
  tx: Transaction,
  account: number,
  chunks: readonly number[],
  tombstone: string,
): Promise<number[]> {
  const dropped: number[] = []
  for (const chunk of chunks) {
    const row = await tx.get<ChunkRow>(selectChunk, [chunk, account])
    if (!row || !mayErase(tombstone, row.type)) continue
    await tx.run('DELETE FROM chunk_awaited WHERE account = ? AND chunk = ?', [account, chunk])
    if (row.bytes === null) {
      if (await runQuery(tx, unlistQuery(account, { kind: 'chunk', place: chunk }))) dropped.push(chunk)
      continue
    }
    // Delete and reinsert: SQLite merges pages when rows are deleted, but not when a row shrinks.
    await tx.run('DELETE FROM chunk WHERE account = ? AND id = ?', [account, chunk])
    await insertChunk(tx, account, chunk, { ...row, sealed: null })
    await tx.run('UPDATE device SET used = used - ? WHERE account = ? AND id = ?', [row.bytes, account, row.device])
    dropped.push(chunk)
  }
  return dropped
}

const libraryTypes = libraryErasableTypes.map((type) => `'${type}'`).join()

/**
 * Starts a projection's rebuild by marking its missing chunks as awaited. Replayed tombstones clear the marks, which
 * leaves the chunks whose tombstone has become void.
 */
export async function awaitMissingChunks(tx: Transaction, account: number, owner: 'library' | 'other'): Promise<void> {
  await tx.run(
    `INSERT INTO chunk_awaited (account, chunk) SELECT k.account, k.id FROM ${chunksWithEvents}
     WHERE k.account = ? AND k.id BETWEEN ? AND ? AND k.sealed IS NULL
     AND e.type ${owner === 'library' ? 'IN' : 'NOT IN'} (${libraryTypes}) ON CONFLICT DO NOTHING`,
    [account, ...chunksOfAccount(account)],
  )
}
