/** Permanently erases an undone import's chunks and hidden content after its 30-day retention. */
import type { PartOf } from '../../../contract/events.ts'
import { chunksByDigest } from '../../../log/digest-index.ts'
import { dropChunks } from '../../../log/erase.ts'
import { writeFacets } from '../facets/facets.ts'
import { blobsIn, releaseBlobs } from '../files/blob-uses.ts'
import { carryOverEdits, emptyState } from '../rules.ts'
import { loadState, rowAt, type StoredRow } from '../store/load.ts'
import { rowOf } from '../store/rows.ts'
import { states } from '../store/tables.ts'
import { allContributions, isClaimed } from '../store/visibility.ts'
import type { ApplyContext } from './apply-context.ts'
import { ordinalsOf } from './documents.ts'
import { writeRow } from './write.ts'

export async function applyErased(context: ApplyContext, { import: importId, chunks }: PartOf<'imports.erased'>): Promise<void> {
  const { tx, event } = context
  const { account } = event
  await tx.run('UPDATE undone_import SET erased = 1 WHERE account = ? AND import = ?', [account, importId])
  const named = await chunksByDigest(tx, account, chunks)
  for (const chunk of named) await tx.run(nameChunk, [account, chunk])
  // Chunks shared with other imports stay until the last of those imports is erased.
  const again = await tx.all<{ chunk: number }>(selectNamedBefore, [account, importId, account, importId, account, importId])
  await tx.run('DELETE FROM vouch_awaited WHERE account = ? AND import = ?', [account, importId])
  // During a rebuild, surviving chunks may be claimed by an import later in the log.
  if (!event.rebuilding) await eraseUnclaimed(context, new Set([...named, ...again.map((row) => row.chunk)]))
  await tx.run('DELETE FROM import_item WHERE account = ? AND import = ?', [account, importId])
}

/** After a rebuild, erases chunks of erased imports that were claimed only by events that are now void. */
export async function finishErased(context: ApplyContext): Promise<void> {
  const { tx, event } = context
  const named = await tx.all<{ chunk: number }>('SELECT chunk FROM chunk_named WHERE account = ? AND deleted = 0', [
    event.account,
  ])
  await eraseUnclaimed(context, new Set(named.map((row) => row.chunk)))
}

/** Drops those parts that no import claims any more. */
async function eraseUnclaimed(context: ApplyContext, chunks: Iterable<number>): Promise<void> {
  const { tx, event } = context
  const { account } = event
  const dropped: number[] = []
  for (const chunk of chunks) if (!(await isClaimed(tx, account, chunk))) dropped.push(chunk)
  await dropChunks(tx, account, dropped, 'imports.erased')
  const touched = new Set<number>()
  for (const chunk of dropped) {
    const row = await tx.get<{ conversation: number; n: number }>(
      'SELECT conversation, n FROM contribution WHERE account = ? AND chunk = ?',
      [account, chunk],
    )
    if (!row) continue
    await tx.run('DELETE FROM contribution WHERE account = ? AND conversation = ? AND n = ?', [account, row.conversation, row.n])
    await tx.run('DELETE FROM vouch WHERE account = ? AND conversation = ? AND n = ?', [account, row.conversation, row.n])
    touched.add(row.conversation)
  }
  for (const local of touched) {
    const row = await rowAt(tx, account, local)
    if (row?.head) await updateAfterErase(context, row)
  }
}

const nameChunk = 'INSERT INTO chunk_named (account, chunk, deleted) VALUES (?, ?, 0) ON CONFLICT DO NOTHING'
/** Chunks listed by earlier erasures that this import added or vouches for. */
const selectNamedBefore = `SELECT n.chunk FROM contribution c JOIN chunk_named n ON n.account = c.account AND n.chunk = c.chunk
    WHERE c.account = ? AND (c.import = ? OR EXISTS
      (SELECT 1 FROM vouch v WHERE v.account = ? AND v.conversation = c.conversation AND v.n = c.n AND v.import = ?))
  UNION SELECT w.chunk FROM vouch_awaited w JOIN chunk_named n ON n.account = w.account AND n.chunk = w.chunk
    WHERE w.account = ? AND w.import = ?`

/** Updates a conversation after contributions were erased. Possibly only user edits remain. */
async function updateAfterErase(context: ApplyContext, row: StoredRow): Promise<void> {
  const { tx, event, keys } = context
  const { account } = event
  const left = await allContributions(tx, account, keys, row.id)
  const values = left.flatMap((one) => one.value() ?? [])
  await releaseBlobs(context, row.id, new Set(values.flatMap((value) => [...blobsIn(value)])))
  await tx.run(dropItems, [account, row.id])
  await tx.run('DELETE FROM imported_session WHERE account = ? AND conversation = ?', [account, row.id])
  await tx.run('DELETE FROM conversation_vector WHERE account = ? AND conversation = ?', [account, row.id])
  if (row.state === states.shown) return
  // Reset hidden state so that no erased content lingers. It is recomputed if it becomes visible again.
  const before = await loadState(tx, account, keys, row)
  if (!before) return
  await context.documents.remove(tx, account, row.id, ordinalsOf(before))
  const state = carryOverEdits(
    emptyState(before.id, left.length > 0 ? before.source : 'vivim', left.length > 0 ? before.key : ''),
    before,
  )
  await writeRow(tx, event, {
    local: row.id,
    base: row.version,
    incarnation: row.incarnation,
    state: left.length > 0 ? states.hidden : states.awaited,
    contributions: row.contributions,
    fingerprint: null,
    row: rowOf(state, account, keys),
  })
  await writeFacets(tx, event, row.id, 'imported', null)
}
const dropItems = `DELETE FROM import_item WHERE account = ? AND conversation = ?
  AND NOT EXISTS (SELECT 1 FROM contribution c WHERE c.account = import_item.account AND c.conversation = import_item.conversation AND c.import = import_item.import)
  AND NOT EXISTS (SELECT 1 FROM vouch v WHERE v.account = import_item.account AND v.conversation = import_item.conversation AND v.import = import_item.import)`
