/** Indexes events and chunks by digest. Digest inserts hit random pages, so updates are batched and flushed before lookups. */
import type { Transaction } from '../ports/storage.ts'
import { chunkKeyRange } from './chunk-place.ts'

const selectNamed = 'SELECT named FROM account WHERE id = ?'
const selectNewest = 'SELECT max(position) AS position FROM event WHERE account = ?'
// Insert in index order for page locality.
const indexEventIds = `INSERT INTO event_name (account, id, position) SELECT account, id, position FROM event WHERE account = ? AND position > ?
  ORDER BY id ON CONFLICT DO NOTHING`
const indexEventSeqs = `INSERT INTO event_seq (account, device, seq, position) SELECT account, device, seq, position FROM event
  WHERE account = ? AND position > ? ORDER BY device, seq ON CONFLICT DO NOTHING`
const indexChunks = `INSERT INTO chunk_name (account, digest, chunk) SELECT account, digest, id FROM chunk WHERE account = ? AND id BETWEEN ? AND ?
  ORDER BY digest ON CONFLICT DO NOTHING`

/** Indexes everything stored since the last call. */
export async function updateDigestIndex(tx: Transaction, account: number): Promise<void> {
  const named = (await tx.get<{ named: number }>(selectNamed, [account]))?.named ?? 0
  const newest = (await tx.get<{ position: number | null }>(selectNewest, [account]))?.position ?? 0
  if (newest <= named) return
  await tx.run(indexEventIds, [account, named])
  await tx.run(indexEventSeqs, [account, named])
  await tx.run(indexChunks, [account, ...chunkKeyRange(account, named + 1, newest)])
  await tx.run('UPDATE account SET named = ? WHERE id = ?', [newest, account])
}

/** Chunk keys for the given digests. Unknown digests are skipped. */
export async function chunksByDigest(tx: Transaction, account: number, digests: readonly Uint8Array[]): Promise<number[]> {
  if (digests.length > 0) await updateDigestIndex(tx, account)
  const found: number[] = []
  for (const digest of digests) {
    const rows = await tx.all<{ chunk: number }>('SELECT chunk FROM chunk_name WHERE account = ? AND digest = ?', [
      account,
      digest,
    ])
    found.push(...rows.map(({ chunk }) => chunk))
  }
  return found
}

/** The log position of an indexed event. */
export async function positionByEventId(tx: Transaction, account: number, id: Uint8Array): Promise<number | undefined> {
  return (await tx.get<{ position: number }>('SELECT position FROM event_name WHERE account = ? AND id = ?', [account, id]))
    ?.position
}

const selectAt = `SELECT e.id, e.position, e.milliseconds, e.counter FROM event_seq s JOIN event e ON e.account = s.account AND e.position = s.position
  WHERE s.account = ? AND s.device = ? AND s.seq = ?`
/** An event's id, position and timestamp. */
export interface PlacedEvent {
  id: Uint8Array
  position: number
  milliseconds: number
  counter: number
}

/** Looks up an event by local device id and sequence number. */
export async function eventAt(tx: Transaction, account: number, device: number, seq: number): Promise<PlacedEvent | undefined> {
  const found = await tx.get<PlacedEvent>(selectAt, [account, device, seq])
  if (found) return found
  await updateDigestIndex(tx, account)
  return tx.get<PlacedEvent>(selectAt, [account, device, seq])
}
