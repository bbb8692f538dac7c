/** Applies note events. */
import type { PartOf } from '../../../contract/events.ts'
import { chunksByDigest } from '../../../log/digest-index.ts'
import type { StoredPart } from '../../../log/projection.ts'
import { documentRoles } from '../../../ports/documents.ts'
import { garbageCollect, KEPT_NOTES, mergeUpdates, noteName, openNote, sealNote, textIn } from '../store/notes.ts'
import { type ApplyContext, linkChunk } from './apply-context.ts'
import { deleteChunks, markLeftover } from './clear.ts'
import { NOTE_ORDINALS } from './note-ordinals.ts'
import { rowFor } from './target-row.ts'

export async function applyNoteWritten(
  context: ApplyContext,
  part: StoredPart,
  { note, target, update, edits, fromDeleted, ...written }: PartOf<'library.note-written'>,
): Promise<void> {
  const { tx, event, keys } = context
  const { account, time } = event
  const name = noteName(keys, note)
  const known = await tx.get<{
    conversation: number
    ordinal: number
    created: number
    updated: number
    deleted: number
    sealed: Uint8Array | null
  }>('SELECT conversation, ordinal, created, updated, deleted, sealed FROM note WHERE account = ? AND name = ?', [account, name])
  if (known?.deleted) {
    // Written concurrently with the note's deletion. A follow-up tombstone will erase it.
    await linkChunk(context, 0, name, part.chunk)
    return
  }
  const isMoved = fromDeleted && !target && !known?.conversation
  const holder = isMoved ? { conversation: KEPT_NOTES } : target
  const conversation = (isMoved ? undefined : known?.conversation) ?? (holder ? await rowFor(context, holder) : 0)
  if (conversation === undefined) {
    await markLeftover(tx, account, part.chunk)
    return
  }
  const before = known?.sealed ? openNote(account, keys, name, known.sealed) : undefined
  const merged = before ? mergeUpdates(before.update, update) : update
  const current = before?.edits ?? edits
  const ordinal = await context.ordinals(tx, account)
  const created = Math.min(known?.created ?? time[0], written.created ?? time[0], time[0])
  const updated = Math.max(known?.updated ?? 0, Math.min(written.updated ?? time[0], time[0]))
  await tx.run(
    `INSERT INTO note (account, name, conversation, ordinal, created, updated, deleted, sealed) VALUES (?, ?, ?, ?, ?, ?, 0, ?)
     ON CONFLICT (account, name) DO UPDATE SET conversation = excluded.conversation, ordinal = excluded.ordinal, created = excluded.created, updated = excluded.updated, sealed = excluded.sealed`,
    [
      account,
      name,
      conversation,
      ordinal,
      created,
      updated,
      sealNote(account, keys, name, {
        id: note,
        target: before?.target ?? target,
        update: merged,
        ...(current && { edits: current }),
        ...((isMoved || before?.fromDeleted) && { fromDeleted: true }),
      }),
    ],
  )
  if (known) await context.documents.remove(tx, account, known.conversation, [known.ordinal])
  if (known && isMoved)
    await tx.run('UPDATE said_chunk SET conversation = ? WHERE account = ? AND conversation = 0 AND name = ?', [
      conversation,
      account,
      name,
    ])
  await context.documents.put(tx, account, [
    { conversation, ordinal, time: Math.floor(updated / 1000), role: documentRoles.note, text: textIn(merged) },
  ])
  await linkChunk(context, conversation, name, part.chunk)
}

export async function applyNoteDeleted(context: ApplyContext, { note, chunks }: PartOf<'library.note-deleted'>): Promise<void> {
  const { tx, event, keys } = context
  const { account } = event
  const name = noteName(keys, note)
  await dropNoteChunks(context, name, await chunksByDigest(tx, account, chunks))
  const known = await tx.get<{ conversation: number; ordinal: number }>(
    'SELECT conversation, ordinal FROM note WHERE account = ? AND name = ?',
    [account, name],
  )
  if (known) await context.documents.remove(tx, account, known.conversation, [known.ordinal])
  await tx.run(
    `INSERT INTO note (account, name, conversation, ordinal, created, updated, deleted, sealed) VALUES (?, ?, 0, ?, 0, 0, 1, NULL)
     ON CONFLICT (account, name) DO UPDATE SET deleted = 1, conversation = 0, created = 0, updated = 0, sealed = NULL`,
    [account, name, NOTE_ORDINALS],
  )
  // Concurrent writes that this tombstone does not list stay until a later one does.
  await tx.run('UPDATE said_chunk SET conversation = 0 WHERE account = ? AND name = ?', [account, name])
}

/** Drops the parts replaced by a compacted update, along with the deleted text they contained. */
export async function applyNoteCompacted(
  context: ApplyContext,
  { note, chunks }: PartOf<'library.note-compacted'>,
): Promise<void> {
  const { tx, event, keys } = context
  const { account } = event
  const name = noteName(keys, note)
  await dropNoteChunks(context, name, await chunksByDigest(tx, account, chunks))
  const known = await tx.get<{ sealed: Uint8Array | null }>('SELECT sealed FROM note WHERE account = ? AND name = ?', [
    account,
    name,
  ])
  if (!known?.sealed) return
  const state = openNote(account, keys, name, known.sealed)
  const sealed = sealNote(account, keys, name, { ...state, update: garbageCollect(state.update) })
  await tx.run('UPDATE note SET sealed = ? WHERE account = ? AND name = ?', [sealed, account, name])
}

async function dropNoteChunks(
  { tx, event: { account } }: ApplyContext,
  name: Uint8Array,
  chunks: readonly number[],
): Promise<void> {
  await deleteChunks(tx, account, chunks)
  for (const chunk of chunks)
    await tx.run('DELETE FROM said_chunk WHERE account = ? AND name = ? AND chunk = ?', [account, name, chunk])
}
