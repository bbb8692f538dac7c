/** Rewrites the rows of damaged events from intact envelopes. */
import { attempt } from '../../contract/attempt.ts'
import type { Transaction } from '../../ports/storage.ts'
import { chunkKeyOf } from '../chunk-place.ts'
import { isSigned, parseEnvelope, type SignedEnvelope, verifyEnvelope } from '../encoding/envelope.ts'
import { listQuery, runQuery, unlistQuery } from './rows.ts'

/** Returns false if the event's chain cannot be told, as on a branch of a fork. */
export async function putEvent(
  tx: Transaction,
  account: number,
  position: number,
  { id, bytes, envelope: { device, seq, time, type } }: SignedEnvelope,
): Promise<boolean> {
  const [chain, other] = await tx.all<{ id: number }>(
    'SELECT id FROM device WHERE account = ? AND did = ? AND first <= ? AND seq >= ?',
    [account, device, seq, seq],
  )
  if (!chain || other) return false
  await tx.run('DELETE FROM event WHERE account = ? AND position = ?', [account, position])
  await tx.run(
    'INSERT INTO event (account, position, id, device, seq, milliseconds, counter, type, envelope) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)',
    [account, position, id, chain.id, seq, ...time, type, bytes],
  )
  return true
}

/**
 * Puts a copy's envelope at a damaged position, if it names the chunk that is stored there. One without a signature must also have
 * the id that this store recorded.
 */
export async function restoreEvent(tx: Transaction, account: number, position: number, bytes: Uint8Array): Promise<void> {
  const signed = attempt(() => parseEnvelope(bytes, { inRun: true }))
  if (!signed) return
  const chunk = [account, chunkKeyOf(account, position, 0), signed.envelope.chunks[0] ?? null]
  if (!(await tx.get('SELECT 1 FROM chunk WHERE account = ? AND id = ? AND digest = ?', chunk))) return
  const event = [account, position, signed.id]
  const selectKnown = `SELECT 1 FROM event WHERE account = ? AND position = ? AND id = ?
    UNION ALL SELECT 1 FROM event_name WHERE account = ? AND position = ? AND id = ?`
  const isProved = isSigned(bytes) ? verifyEnvelope(signed) : await tx.get(selectKnown, [...event, ...event])
  if (!isProved || !(await putEvent(tx, account, position, signed))) return
  await runQuery(tx, unlistQuery(account, { kind: 'event', place: position }))
  // A rebuild may have run without the event.
  await runQuery(tx, listQuery(account, { kind: 'index' }))
}
