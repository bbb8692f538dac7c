/** Truncates chains when future-dated events are removed. The digest index must be up to date. */
import type { Did } from '../contract/ids.ts'
import type { Transaction } from '../ports/storage.ts'
import { chunkKeyOf } from './chunk-place.ts'

/** Chain segments as they were before truncation, by local id. */
export type EndedChains = ReadonlyMap<number, { did: Did; cut: number | null }>
interface ChainRow {
  id: number
  did: Did
  cut: number | null
  milliseconds: number
}

const selectEnd = `SELECT e.seq, e.id, e.position, e.milliseconds, e.counter FROM event_seq s
  JOIN event e ON e.account = s.account AND e.position = s.position
  WHERE s.account = ? AND s.device = ? AND e.milliseconds <= ? ORDER BY s.seq DESC LIMIT 1`
const selectBytes = `SELECT coalesce(sum(length(k.sealed)), 0) AS bytes FROM event e
  JOIN chunk k ON k.account = e.account AND k.id BETWEEN ? + (e.position << 10) AND ? + (e.position << 10) + 1023
  WHERE e.account = ? AND e.device = ? AND e.milliseconds > ?`

/** Truncates each chain to its last event at or before `latest`. Deletes chains that become empty. */
export async function truncateChains(tx: Transaction, account: number, latest: number): Promise<EndedChains> {
  const firstKey = chunkKeyOf(account, 0, 0)
  const rows = await tx.all<ChainRow>('SELECT id, did, cut, milliseconds FROM device WHERE account = ?', [account])
  for (const { id } of rows.filter(({ milliseconds }) => milliseconds > latest)) {
    const end = await tx.get<{ seq: number; id: Uint8Array; position: number; milliseconds: number; counter: number }>(
      selectEnd,
      [account, id, latest],
    )
    // These sequence numbers will be reused.
    await tx.run('DELETE FROM event_seq WHERE account = ? AND device = ? AND seq > ?', [account, id, end?.seq ?? 0])
    const late = await tx.get<{ bytes: number }>(selectBytes, [firstKey, firstKey, account, id, latest])
    if (end)
      await tx.run(
        `UPDATE device SET seq = ?, head = ?, position = ?, milliseconds = ?, counter = ?, used = used - ?
          WHERE account = ? AND id = ?`,
        [end.seq, end.id, end.position, end.milliseconds, end.counter, late?.bytes ?? 0, account, id],
      )
    else await tx.run('DELETE FROM device WHERE account = ? AND id = ?', [account, id])
  }
  return new Map(rows.map((row) => [row.id, row]))
}

const selectLone = `SELECT id, parent FROM device d WHERE account = ? AND parent IS NOT NULL
  AND NOT EXISTS (SELECT 1 FROM device o WHERE o.account = d.account AND o.parent = d.parent AND o.id <> d.id) LIMIT 1`

/** Undoes {@link forkChain} for forks with only one branch left. */
export async function mergeLoneBranches(tx: Transaction, account: number): Promise<void> {
  for (;;) {
    const lone = await tx.get<{ id: number; parent: number }>(selectLone, [account])
    if (!lone) return
    const { id, parent } = lone
    const places = 'SELECT position FROM event_seq WHERE account = ? AND device = ?'
    await tx.run(`UPDATE event SET device = ? WHERE account = ? AND position IN (${places})`, [parent, account, account, id])
    await tx.run('UPDATE event_seq SET device = ? WHERE account = ? AND device = ?', [parent, account, id])
    await tx.run('UPDATE device SET parent = ? WHERE account = ? AND parent = ?', [parent, account, id])
    await tx.run(
      `UPDATE device AS p SET seq = c.seq, head = c.head, position = c.position, milliseconds = c.milliseconds,
        counter = c.counter, used = p.used + c.used FROM device c
        WHERE p.account = ? AND p.id = ? AND c.account = p.account AND c.id = ?`,
      [account, parent, id],
    )
    await tx.run('DELETE FROM device WHERE account = ? AND id = ?', [account, id])
  }
}
