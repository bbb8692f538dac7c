/** Log cleanup for notes: merges many small updates into one, and erases writes made concurrently with a deletion. */
import { eventTypes } from '../../contract/events.ts'
import type { Change } from '../../log/append.ts'
import { decodeChunk, openChunk } from '../../log/encoding/chunk.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import { splitTextUpdate } from '../../text/split.ts'
import { digestParts, garbageCollect, openNote } from '../conversations/index.ts'

export interface CompactionDeps {
  reader: Reader
  keysOf: KeysOf
  append(account: number, changes: readonly Change[]): Promise<unknown>
}

/** A note is compacted once it has this many parts. */
const COMPACTION_THRESHOLD = 32

interface NoteRow {
  name: Uint8Array
  conversation: number
  created: number
  updated: number
}

/** Compacts notes last updated in [`from`, `to`) that have at least `many` parts. Returns their count. */
export async function compactNotes(
  parts: CompactionDeps,
  account: number,
  from: number,
  to: number,
  many = COMPACTION_THRESHOLD,
): Promise<number> {
  const { reader } = parts
  const rows = await reader.all<NoteRow>(
    `SELECT name, conversation, created, updated FROM note WHERE account = ? AND deleted = 0 AND updated >= ? AND updated < ?
      AND (SELECT count(*) FROM said_chunk s WHERE s.account = ? AND s.conversation = note.conversation AND s.name = note.name) >= ?`,
    [account, from, to, account, many],
  )
  for (const row of rows) await compact(parts, account, row)
  return rows.length
}

async function compact({ reader, keysOf, append }: CompactionDeps, account: number, row: NoteRow): Promise<void> {
  const { name, conversation, created, updated } = row
  // Read the chunks first, so that the state read next includes all of them.
  const chunks = await reader.all<{ digest: Uint8Array }>(
    'SELECT k.digest FROM said_chunk s JOIN chunk k ON k.account = s.account AND k.id = s.chunk WHERE s.account = ? AND s.conversation = ? AND s.name = ?',
    [account, conversation, name],
  )
  const known = await reader.get<{ sealed: Uint8Array | null }>('SELECT sealed FROM note WHERE account = ? AND name = ?', [
    account,
    name,
  ])
  if (!known?.sealed || chunks.length === 0) return
  const { id, target, update, edits, fromDeleted } = openNote(account, keysOf(account), name, known.sealed)
  await append(account, [
    {
      type: 'library.note-written',
      parts: splitTextUpdate(garbageCollect(update)).map((one) => ({
        note: id,
        target,
        update: one,
        created,
        updated,
        ...(edits && { edits }),
        ...(fromDeleted && { fromDeleted }),
      })),
    },
    { type: 'library.note-compacted', parts: digestParts(chunks).map((some) => ({ note: id, chunks: some })) },
  ])
}

/** Appends tombstones for the remaining parts of deleted notes. */
export async function eraseLateNoteWrites({ reader, keysOf, append }: CompactionDeps, account: number): Promise<void> {
  const rows = await reader.all<{ digest: Uint8Array; sealed: Uint8Array }>(
    `SELECT k.digest, k.sealed FROM said_chunk s JOIN note n ON n.account = s.account AND n.name = s.name AND n.deleted = 1
      JOIN chunk k ON k.account = s.account AND k.id = s.chunk WHERE s.account = ? AND s.conversation = 0 AND k.sealed IS NOT NULL`,
    [account],
  )
  const { sealer } = keysOf(account)
  const changes = rows.map(({ digest, sealed }): Change => {
    const { note } = eventTypes['library.note-written'].parse(decodeChunk(openChunk(account, digest, sealed, sealer)))
    return { type: 'library.note-deleted', parts: [{ note, chunks: [digest] }] }
  })
  if (changes.length > 0) await append(account, changes)
}
