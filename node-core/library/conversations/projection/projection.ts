/**
 * Projects the log into conversations, trees, tags and notes. Rows precomputed by the importer are written directly; other
 * events and rebuilds are derived here.
 */

import { type EventType, eventTypes, type PartOf } from '../../../contract/events.ts'
import { awaitMissingChunks } from '../../../log/erase.ts'
import type { Projection, StoredEvent, StoredPart } from '../../../log/projection.ts'
import type { Documents } from '../../../ports/documents.ts'
import type { AccountKeys } from '../../../ports/sealer.ts'
import type { Transaction } from '../../../ports/storage.ts'
import { tagCells } from '../facets/tag-cells.ts'
import { isPrepared, type PreparedImport } from '../ingest/prepared.ts'
import { describeChunk } from '../store/damage.ts'
import { type ApplyContext, isUndone, type LibraryDeps } from './apply-context.ts'
import { applyContributions, type DecodedPart, decodeParts, groupParts } from './apply-contribution.ts'
import { applyDeleted, applyEdited } from './apply-edits.ts'
import { applyErased, finishErased } from './apply-erased.ts'
import { applyNoteCompacted, applyNoteDeleted, applyNoteWritten } from './apply-notes.ts'
import { applyTagged } from './apply-tagged.ts'
import { applyAwaitedVouches, applyUndone, applyVouched } from './apply-undo.ts'
import { bufferedDocuments } from './documents.ts'
import { noteOrdinals } from './note-ordinals.ts'
import { writePrepared } from './write.ts'

/** Tables cleared by a rebuild. Excludes `blob_orphan`, which cannot be derived from the log. */
export const libraryTables = [
  'conversation',
  'conversation_tree',
  'conversation_vector',
  'contribution',
  'vouch',
  'import_item',
  'imported_session',
  'undone_import',
  'facet',
  'tagging',
  'note',
  'said_chunk',
  'blob',
  'blob_use',
  'chunk_named',
  'chunk_left',
  'vouch_awaited',
  'search_outdated',
  'conversation_outdated',
] as const

/** Event types that can be batched together, in any interleaving. */
const batchableTypes: readonly string[] = ['library.conversations-imported', 'library.tagged', 'library.note-written']

export function libraryProjection(library: LibraryDeps): Projection {
  /** Applies events within one transaction. The results are complete after `flush`. */
  function batch() {
    const documents = bufferedDocuments(library.documents)
    const tags = tagCells()
    const ordinals = noteOrdinals()
    let imported: DecodedPart[] = []
    const contextOf = (tx: Transaction, event: StoredEvent): ApplyContext => ({
      ...library,
      documents,
      tags,
      ordinals,
      tx,
      event,
      keys: library.keysOf(event.account),
    })
    async function settle(tx: Transaction): Promise<void> {
      await tags.flush()
      const all = imported
      imported = []
      for (const run of groupParts(all)) {
        const last = run.at(-1)
        if (last) await applyContributions(contextOf(tx, last.event), run)
      }
    }
    return {
      async apply(tx: Transaction, event: StoredEvent): Promise<void> {
        if (!batchableTypes.includes(event.type)) await settle(tx)
        const context = contextOf(tx, event)
        if (
          event.type === 'library.conversations-imported' &&
          isPrepared(event.prepared) &&
          !(await wasUndoneInFlight(context, event.prepared))
        ) {
          await applyPrepared(tx, event, context.keys, event.prepared, library.documents)
          return
        }
        // Erased parts have no value. Their tombstone comes later in the log.
        const parts = event.parts.map((part) => ({ part, value: part.value() })).filter(({ value }) => value !== undefined)
        if (event.type === 'library.conversations-imported') {
          imported.push(...decodeParts(event, parts))
          if (!event.refilled) return
          await settle(tx)
          await applyAwaitedVouches(
            context,
            parts.map(({ part }) => part.chunk),
          )
        } else for (const { part, value } of parts) await applyPart(context, part, value)
      },
      async flush(tx: Transaction): Promise<void> {
        await settle(tx)
        await documents.flush()
      },
    }
  }
  return {
    name: 'library',
    // Version 2: searchable emoji and case-insensitive tags.
    version: 2,
    async apply(tx, event) {
      const one = batch()
      await one.apply(tx, event)
      await one.flush(tx)
    },
    batch() {
      const all = batch()
      return { apply: all.apply, end: all.flush }
    },
    async finish(tx, { id: account, did: owner }, position) {
      const documents = bufferedDocuments(library.documents)
      const event: StoredEvent = {
        account,
        owner,
        position,
        id: new Uint8Array(),
        device: owner,
        seq: 0,
        time: [0, 0],
        type: 'library.rebuilt',
        parts: [],
      }
      await finishErased({
        ...library,
        documents,
        tags: tagCells(),
        ordinals: noteOrdinals(),
        tx,
        event,
        keys: library.keysOf(account),
      })
      await documents.flush()
    },
    describe: (tx, account, chunk) => describeChunk(tx, account, library.keysOf(account), chunk),
    async clear(tx, account) {
      await tx.run('UPDATE damage SET applied = 0 WHERE account = ?', [account])
      for (const table of libraryTables) await tx.run(`DELETE FROM ${table} WHERE account = ?`, [account])
      await library.documents.clear(tx, account)
      // The read-ahead position refers to the deleted rows. Without it, every conversation is summarized and scanned again.
      await tx.run("DELETE FROM follower WHERE account = ? AND name = 'read-ahead'", [account])
      await tx.run('DELETE FROM blob_awaited WHERE account = ? AND name NOT IN (SELECT name FROM blob_ref WHERE account = ?)', [
        account,
        account,
      ])
      await awaitMissingChunks(tx, account, 'library')
    },
  }
}

const parsePart = <T extends EventType>(type: T, part: StoredPart, value: unknown): PartOf<T> =>
  // `parsed` is the schema's output from when the event was received.
  (part.parsed ?? eventTypes[type].parse(value)) as PartOf<T>

/** Applies one part of any other event type. Ignores types that the library does not handle. */
async function applyPart(context: ApplyContext, part: StoredPart, value: unknown): Promise<void> {
  const { type } = context.event
  switch (type) {
    case 'library.conversation-edited':
      return applyEdited(context, part, eventTypes[type].parse(value))
    case 'library.conversation-deleted':
      return applyDeleted(context, eventTypes[type].parse(value))
    case 'library.tagged':
      return applyTagged(context, part, parsePart(type, part, value))
    case 'library.note-written':
      return applyNoteWritten(context, part, parsePart(type, part, value))
    case 'library.note-deleted':
      return applyNoteDeleted(context, eventTypes[type].parse(value))
    case 'library.note-compacted':
      return applyNoteCompacted(context, eventTypes[type].parse(value))
    case 'imports.vouched':
      return applyVouched(context, eventTypes[type].parse(value))
    case 'imports.undone':
      return applyUndone(context, eventTypes[type].parse(value).import)
    case 'imports.erased':
      return applyErased(context, eventTypes[type].parse(value))
  }
}

/** Whether the import was undone while this event was in flight. */
const wasUndoneInFlight = async (context: ApplyContext, { conversations: [first] }: PreparedImport): Promise<boolean> =>
  first !== undefined && (await isUndone(context, first.import))

async function applyPrepared(
  tx: Transaction,
  event: StoredEvent,
  keys: AccountKeys,
  prepared: PreparedImport,
  documents: Documents,
): Promise<void> {
  for (const conversation of prepared.conversations) {
    await writePrepared(tx, event, keys, conversation)
    if (conversation.dead.length > 0) await documents.remove(tx, event.account, conversation.local, conversation.dead)
  }
  if (prepared.documents) await documents.insert(tx, event.account, prepared.documents)
}
