/** Reclaims obsolete index data in short transactions. */
import { setImmediate } from 'node:timers/promises'
import type { Transaction, Transactor } from '../../../ports/storage.ts'
import { live } from '../tables.ts'

/** Limits per transaction, because secure delete overwrites every removed byte. */
const bytesPerStep = 768 * 1024
const segmentsPerStep = 128
/** Upper bound on a full block's size. */
const blockBytes = 36 * 1024
/** This many small segments fit in one step. */
const idsPerStatement = 16
const deletionsPerStep = 500

const selectGone = `SELECT id, bytes FROM search_segment WHERE account = ? AND state <> ${live} LIMIT ${segmentsPerStep}`
const removeBlocks = `DELETE FROM search_block WHERE account = ? AND segment = ? AND n IN
(SELECT n FROM search_block WHERE account = ? AND segment = ? ORDER BY n LIMIT ?)`
const removeSegment = 'DELETE FROM search_segment WHERE account = ? AND id = ?'
const someIds = Array.from({ length: idsPerStatement }, () => '?').join()
const removeWhole = [
  `DELETE FROM search_block WHERE account = ? AND segment IN (${someIds})`,
  `DELETE FROM search_segment WHERE account = ? AND id IN (${someIds})`,
]
const leastSeq = `SELECT min(seq) AS least FROM search_segment WHERE account = ? AND state = ${live}`
const lastOfStep = `SELECT max(before_seq) AS last FROM (SELECT before_seq FROM search_deleted
WHERE account = ? AND before_seq <= ? ORDER BY before_seq LIMIT ${deletionsPerStep}) step`
const removeDeletions = 'DELETE FROM search_deleted WHERE account = ? AND before_seq <= ?'

interface Gone {
  id: Uint8Array
  bytes: number
}

/** Removes replaced segments and the output of interrupted merges. Must not run during a merge of the account. */
export async function removeDead(storage: Transactor, account: number, signal: AbortSignal): Promise<void> {
  for (;;) {
    signal.throwIfAborted()
    const gone = await storage.all<Gone>(selectGone, [account])
    if (gone.length === 0) return
    await storage.transaction((tx) => removeStep(tx, account, gone))
    // Yield, or requests from other threads never reach the transaction queue.
    await setImmediate()
  }
}

async function removeStep(tx: Transaction, account: number, gone: readonly Gone[]): Promise<void> {
  // The output of an interrupted merge has a recorded size of 0 but may be large.
  const { small = [], large = [] } = Object.groupBy(gone, ({ bytes }) => (bytes > 0 && bytes <= blockBytes ? 'small' : 'large'))
  let left = bytesPerStep
  while (small.length > 0) {
    const some = small.splice(0, idsPerStatement)
    left -= some.reduce((sum, { bytes }) => sum + bytes, 0)
    if (left <= 0) return
    const ids = Array.from({ length: idsPerStatement }, (_, n) => some[n]?.id ?? new Uint8Array())
    for (const sql of removeWhole) await tx.run(sql, [account, ...ids])
  }
  for (const { id } of large) {
    const most = Math.max(1, Math.floor(left / blockBytes))
    const { changes } = await tx.run(removeBlocks, [account, id, account, id, most])
    left -= changes * blockBytes
    if (changes === most) return
    await tx.run(removeSegment, [account, id])
    if (left <= 0) return
  }
}

/** Removes deletion records that no longer affect any live segment. */
export async function forgetDeletions(storage: Transactor, account: number, signal: AbortSignal): Promise<void> {
  if (!(await storage.get('SELECT 1 FROM search_deleted WHERE account = ? LIMIT 1', [account]))) return
  const row = await storage.get<{ least: number | null }>(leastSeq, [account])
  const through = row?.least ?? Number.MAX_SAFE_INTEGER
  for (;;) {
    signal.throwIfAborted()
    const step = await storage.get<{ last: number | null }>(lastOfStep, [account, through])
    const last = step?.last ?? undefined
    if (last === undefined) return
    await storage.transaction((tx) => tx.run(removeDeletions, [account, last]))
    await setImmediate()
  }
}
