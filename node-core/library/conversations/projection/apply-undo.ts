/**
 * Applies import undo. Content that belongs only to undone imports is hidden immediately and erased later. Content that
 * another import vouches for (also contained) stays visible.
 */

import { type Message, sources } from '../../../contract/content.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { PartOf } from '../../../contract/events.ts'
import { chunkKeyOf } from '../../../log/chunk-place.ts'
import { positionByEventId, updateDigestIndex } from '../../../log/digest-index.ts'
import { limits } from '../../../log/encoding/envelope.ts'
import { importedFacets, writeFacets } from '../facets/facets.ts'
import { outcomes } from '../ingest/prepared.ts'
import { carryOverEdits, emptyState, mergeAll, type Stamp } from '../rules.ts'
import { contributionFrom } from '../store/content.ts'
import { loadState, rowAt, type StoredRow, stampFrom } from '../store/load.ts'
import { rowOf } from '../store/rows.ts'
import { states } from '../store/tables.ts'
import { viewOf } from '../store/view.ts'
import { type StoredContribution, visibleContributions } from '../store/visibility.ts'
import { type ApplyContext, isErased } from './apply-context.ts'
import { readMessages } from './apply-contribution.ts'
import { documentsOf, ordinalsOf, retitle } from './documents.ts'
import { isOutdated, markOutdated } from './outdated.ts'
import { recordImportOutcome, writeRow } from './write.ts'

export async function applyVouched(context: ApplyContext, { import: importId, parts }: PartOf<'imports.vouched'>): Promise<void> {
  const { tx, event } = context
  const { account } = event
  if (await isErased(context, importId)) return
  const shownAgain = new Set<number>()
  await updateDigestIndex(tx, account)
  let last: { id: Uint8Array; position: number | undefined } | undefined
  for (const [id, part] of parts) {
    if (!last || Buffer.compare(last.id, id) !== 0) last = { id, position: await positionByEventId(tx, account, id) }
    const { position } = last
    if (position === undefined || part >= limits.chunks) continue
    const chunk = chunkKeyOf(account, position, part)
    const conversation = await vouch(context, importId, chunk)
    if (conversation !== undefined) shownAgain.add(conversation)
    else await awaitChunk(context, importId, chunk)
  }
  // The original import was undone after the vouching import compared against it, so restore the content.
  for (const conversation of shownAgain) if (conversation > 0) await recomputeConversation(context, conversation, 'more')
}

/**
 * Records that an import also contains a part. Returns the conversation to recompute, 0 if there is none, or undefined if
 * the part is missing.
 */
async function vouch({ tx, event: { account } }: ApplyContext, importId: Uint8Array, chunk: number): Promise<number | undefined> {
  const row = await tx.get<{ conversation: number; n: number; undone: number }>(selectVouched, [account, account, chunk])
  if (!row) return undefined
  await tx.run('INSERT INTO vouch (account, import, conversation, n) VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING', [
    account,
    importId,
    row.conversation,
    row.n,
  ])
  await recordImportOutcome(tx, account, importId, row.conversation, outcomes.unchanged, 0)
  return row.undone > 0 ? row.conversation : 0
}

/** Re-requests a chunk that was erased before the vouch arrived. The vouching import has no copy of its own. */
async function awaitChunk({ tx, event: { account } }: ApplyContext, importId: Uint8Array, chunk: number): Promise<void> {
  if (!(await tx.get(selectErased, [chunk, account]))) return
  await tx.run('INSERT INTO vouch_awaited (account, chunk, import) VALUES (?, ?, ?) ON CONFLICT DO NOTHING', [
    account,
    chunk,
    importId,
  ])
  await tx.run('INSERT INTO chunk_awaited (account, chunk) VALUES (?, ?) ON CONFLICT DO NOTHING', [account, chunk])
}
const selectErased = `SELECT 1 FROM chunk k WHERE k.id = ? AND k.account = ? AND k.sealed IS NULL
  AND NOT EXISTS (SELECT 1 FROM chunk_named n WHERE n.account = k.account AND n.chunk = k.id AND n.deleted = 1)`

/** Applies vouches that were waiting for these chunks. */
export async function applyAwaitedVouches(context: ApplyContext, chunks: readonly number[]): Promise<void> {
  const { tx, event } = context
  const shownAgain = new Set<number>()
  for (const chunk of chunks) {
    const waiting = await tx.all<{ import: Uint8Array }>('SELECT import FROM vouch_awaited WHERE account = ? AND chunk = ?', [
      event.account,
      chunk,
    ])
    for (const { import: importId } of waiting) shownAgain.add((await vouch(context, importId, chunk)) ?? 0)
    await tx.run('DELETE FROM vouch_awaited WHERE account = ? AND chunk = ?', [event.account, chunk])
  }
  for (const conversation of shownAgain) if (conversation > 0) await recomputeConversation(context, conversation, 'more')
}
/** Without statistics, SQLite uses the index of chunks only for columns that it holds. The join adds the import. */
const selectVouched = `SELECT c.conversation, c.n, (SELECT count(*) FROM undone_import u WHERE u.account = ? AND u.import = c.import) AS undone
  FROM contribution k JOIN contribution c ON c.account = k.account AND c.conversation = k.conversation AND c.n = k.n
  WHERE k.account = ? AND k.chunk = ?`

export async function applyUndone(context: ApplyContext, importId: Uint8Array): Promise<void> {
  const { tx, event } = context
  const { account } = event
  await tx.run(
    'INSERT INTO undone_import (account, import, milliseconds, erased) VALUES (?, ?, ?, 0) ON CONFLICT (account, import) DO UPDATE SET milliseconds = excluded.milliseconds WHERE excluded.milliseconds < undone_import.milliseconds',
    [account, importId, event.time[0]],
  )
  const affected = await tx.all<{ conversation: number }>(
    `SELECT conversation FROM contribution WHERE account = ? AND import = ?
     UNION SELECT conversation FROM vouch WHERE account = ? AND import = ?`,
    [account, importId, account, importId],
  )
  for (const { conversation } of affected) await recomputeConversation(context, conversation, 'less')
}

/** Recomputes a conversation after its set of visible contributions grew or shrank. */
async function recomputeConversation(context: ApplyContext, local: number, than: 'more' | 'less'): Promise<void> {
  const { tx, event, keys } = context
  const { account } = event
  const row = await rowAt(tx, account, local)
  if (!row?.head) return
  const shown = await visibleContributions(tx, account, keys, local)
  if (shown.length === 0) {
    await tx.run(hideRow, [states.hidden, event.position, account, local, states.shown])
    return
  }
  // Nothing was hidden. This shortcut does not apply to 'more', where the stored state is incomplete.
  if (than === 'less' && shown.length === row.contributions && row.state === states.shown) return
  await recomputeFrom(context, row, shown)
}
const hideRow = 'UPDATE conversation SET state = ?, version = ?, fingerprint = NULL WHERE account = ? AND id = ? AND state = ?'

async function recomputeFrom(context: ApplyContext, row: StoredRow, shown: readonly StoredContribution[]): Promise<void> {
  const { tx, event, keys } = context
  const { account } = event
  const before = await loadState(tx, account, keys, row)
  if (!before) throw new VivimError('storage-corrupt', 'A conversation has no tree.')
  await context.documents.remove(tx, account, row.id, ordinalsOf(before))
  const state = carryOverEdits(emptyState(before.id, sources[row.source] ?? 'vivim', before.key), before)
  const stamps = new Map(shown.map((one): [number, Stamp] => [one.n, one.stamp]))
  const values = shown.flatMap(({ n, stamp, value }) => {
    const payload = value()
    return payload ? [{ payload, contribution: contributionFrom(payload, n, stamp) }] : []
  })
  // The import that is gone may have held a repair.
  if (values.some(({ payload }) => isOutdated(payload))) await markOutdated(tx, account, row.id)
  mergeAll(
    state,
    values.map(({ contribution }) => contribution),
    stampFrom(stamps),
  )
  const messages = new Map<string, Message>()
  for (const { payload, contribution } of values)
    await readMessages(context, row.id, payload, contribution.entries, state.entries, messages)
  const documents = documentsOf(row.id, state.entries, messages)
  documents.push(...retitle(state, null, [], row.id))
  await context.documents.put(tx, account, documents)
  const view = viewOf(state)
  await writeRow(tx, event, {
    local: row.id,
    base: row.version,
    incarnation: row.incarnation,
    state: states.shown,
    contributions: row.contributions,
    fingerprint: null,
    row: rowOf(state, account, keys, view),
  })
  await writeFacets(tx, event, row.id, 'imported', importedFacets(account, row.id, keys, view))
}
