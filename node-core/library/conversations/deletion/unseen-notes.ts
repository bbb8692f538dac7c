/**
 * Turns notes that a conversation's deleting device never saw into standalone notes. The copy's id derives from the
 * original's and its Yjs updates are unchanged, so copies made by several nodes merge into one.
 */
import { hash } from 'node:crypto'
import * as Y from 'yjs'
import { type EventType, erasedChunks, eventTypes, type PartOf } from '../../../contract/events.ts'
import type { Change } from '../../../log/append.ts'
import { chunkKeyRange } from '../../../log/chunk-place.ts'
import { decodeChunk, openChunk } from '../../../log/encoding/chunk.ts'
import type { AccountKeys, KeysOf } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import { splitTextUpdate } from '../../../text/split.ts'
import { textName } from '../../../text/yjs-update.ts'
import { findRow } from '../store/load.ts'
import { KEPT_NOTES, mergeUpdates, noteName, openNote } from '../store/notes.ts'
import { conversationHash } from '../store/rows.ts'

type NoteWrite = PartOf<'library.note-written'>

/** Returns the changes that keep `writes`, which target deleted conversations and are about to be erased. */
export async function keepUnseenNotes(
  reader: Reader,
  account: number,
  keys: AccountKeys,
  writes: readonly NoteWrite[],
): Promise<Change[]> {
  // An edited unit repeats the conversation's text, so it is deleted with it.
  const notes = writes.filter(({ edits }) => !edits)
  const seen = notes.some(({ created }) => created !== undefined) ? await compactedAfterSync(reader, account, keys) : undefined
  const changes: Change[] = []
  for (const [id, parts] of Map.groupBy(notes, ({ note }) => note.toHex())) {
    const note = Uint8Array.from(hash('sha256', `vivim/v1/unseen-note\0${id}`, 'buffer').subarray(0, 16))
    const merged = parts.map(({ update }) => update).reduce(mergeUpdates)
    const copy = await reader.get<{ deleted: number }>('SELECT deleted FROM note WHERE account = ? AND name = ?', [
      account,
      noteName(keys, note),
    ])
    // Updates to a note that was deleted knowingly have no text, because the text they build on is erased.
    const keep = copy ? copy.deleted === 0 : !seen?.has(id) && hasOwnText(merged)
    if (keep)
      changes.push({
        type: 'library.note-written',
        parts: splitTextUpdate(merged).map((update) => ({ note, target: null, update, fromDeleted: true })),
      })
  }
  return changes
}

/** The local id that the kept notes belong to, if there are any. */
export async function keptNotesHolder(
  { reader, keysOf }: { reader: Reader; keysOf: KeysOf },
  account: number,
): Promise<number[]> {
  const row = await findRow(reader, account, conversationHash(keysOf(account), KEPT_NOTES))
  return row ? [row.id] : []
}

/**
 * Finds the standalone notes that were kept from a deleted conversation. Such notes are appended together with the conversation's
 * tombstone, so the tombstone follows within a few events.
 */
const selectUnmarked = `SELECT n.name, n.sealed, n.created, n.updated FROM note n
  WHERE n.account = ? AND n.conversation = 0 AND n.deleted = 0 AND EXISTS (
    SELECT 1 FROM said_chunk s JOIN chunk k ON k.account = s.account AND k.id = s.chunk
    JOIN event e ON e.account = k.account AND e.position = k.position
    JOIN event t ON t.account = e.account AND t.position > e.position AND t.position <= e.position + 20
    WHERE s.account = n.account AND s.conversation = 0 AND s.name = n.name AND t.type = 'library.conversation-deleted'
      AND t.device = e.device AND t.milliseconds <= e.milliseconds + 2)`

/** Releases up to 0.8.0 keep such a note without `fromDeleted`. Returns the changes that add the mark. */
export async function markEarlierKeptNotes(reader: Reader, account: number, keys: AccountKeys): Promise<Change[]> {
  const rows = await reader.all<{ name: Uint8Array; sealed: Uint8Array; created: number; updated: number }>(selectUnmarked, [
    account,
  ])
  return rows.map(({ name, sealed, created, updated }) => {
    const { id: note, update: whole } = openNote(account, keys, name, sealed)
    const parts = splitTextUpdate(whole).map((update) => ({ note, target: null, update, created, updated, fromDeleted: true }))
    return { type: 'library.note-written', parts }
  })
}

function hasOwnText(update: Uint8Array): boolean {
  const doc = new Y.Doc()
  Y.applyUpdate(doc, update)
  return doc.getText(textName).length > 0
}

/** Notes whose compaction replaced chunks that a deletion also lists. Compaction repeats the full text, which must not return. */
async function compactedAfterSync(reader: Reader, account: number, keys: AccountKeys): Promise<Set<string>> {
  async function* partsOf(type: EventType): AsyncGenerator<unknown> {
    const events = await reader.all<{ position: number }>('SELECT position FROM event WHERE account = ? AND type = ?', [
      account,
      type,
    ])
    for (const { position } of events) {
      const chunks = await reader.all<{ digest: Uint8Array; sealed: Uint8Array }>(
        'SELECT digest, sealed FROM chunk WHERE account = ? AND id BETWEEN ? AND ? AND sealed IS NOT NULL',
        [account, ...chunkKeyRange(account, position, position)],
      )
      for (const { digest, sealed } of chunks) yield decodeChunk(openChunk(account, digest, sealed, keys.sealer))
    }
  }
  const deleted = new Set<string>()
  for await (const part of partsOf('library.conversation-deleted'))
    for (const digest of erasedChunks('library.conversation-deleted', part)) deleted.add(digest.toHex())
  const notes = new Set<string>()
  for await (const part of partsOf('library.note-compacted')) {
    const { note, chunks } = eventTypes['library.note-compacted'].parse(part)
    if (chunks.some((digest) => deleted.has(digest.toHex()))) notes.add(note.toHex())
  }
  return notes
}
