/** Applies conversation edits and deletions. */
import { VivimError } from '../../../contract/errors.ts'
import { eventTypes, type PartOf } from '../../../contract/events.ts'
import { chunksByDigest } from '../../../log/digest-index.ts'
import type { StoredPart } from '../../../log/projection.ts'
import { emptyState, mergeEdit } from '../rules.ts'
import { findRow, loadState } from '../store/load.ts'
import { conversationHash, rowOf } from '../store/rows.ts'
import { states } from '../store/tables.ts'
import { viewOf } from '../store/view.ts'
import { type ApplyContext, linkChunk, nextLocalId, OF_CONVERSATION } from './apply-context.ts'
import { clearConversation, deleteChunks, digestsOf, markAllLeftover, markLeftover, removeIncarnation } from './clear.ts'
import { retitle } from './documents.ts'
import { writeRow } from './write.ts'

export async function applyEdited(
  context: ApplyContext,
  part: StoredPart,
  edit: PartOf<'library.conversation-edited'>,
): Promise<void> {
  const { tx, event, keys } = context
  const { account } = event
  const found = await findRow(tx, account, conversationHash(keys, edit.conversation))
  const later = found !== undefined && edit.incarnation > found.incarnation
  if (found && !later && (edit.incarnation < found.incarnation || !found.head)) {
    await markLeftover(tx, account, part.chunk)
    return
  }
  const row = later ? undefined : found
  const state = (row && (await loadState(tx, account, keys, row))) ?? emptyState(edit.conversation, 'vivim', '')
  const before = viewOf(state).title
  if (!mergeEdit(state, edit, event.time, event.device)) {
    if (row) await linkChunk(context, row.id, OF_CONVERSATION, part.chunk)
    return
  }
  const local = row?.id ?? (await nextLocalId(context))
  if (later) await removeIncarnation(context, found.id)
  const dead: number[] = []
  const documents = retitle(state, before, dead, local)
  if (dead.length > 0) await context.documents.remove(tx, account, local, dead)
  await context.documents.put(tx, account, documents)
  await writeRow(tx, event, {
    local,
    base: row?.version ?? 0,
    incarnation: edit.incarnation,
    state: row?.state ?? states.awaited,
    contributions: row?.contributions ?? 0,
    fingerprint: row?.fingerprint ?? null,
    row: rowOf(state, account, keys),
  })
  await linkChunk(context, local, OF_CONVERSATION, part.chunk)
}

/** Deletes an incarnation's content, facets, blob references, tags and notes. The row remains as a tombstone. */
export async function applyDeleted(
  context: ApplyContext,
  { conversation, incarnation, chunks }: PartOf<'library.conversation-deleted'>,
): Promise<void> {
  const { tx, event, keys } = context
  const { account } = event
  const name = conversationHash(keys, conversation)
  const row = await findRow(tx, account, name)
  if (row && event.prepared === REQUIRE_ALL_CHUNKS) await assertAllChunksListed(context, row.id)
  await deleteChunks(tx, account, await chunksByDigest(tx, account, chunks))
  if (row && row.incarnation > incarnation) return
  if (row) {
    await markAllLeftover(tx, account, row.id)
    await clearConversation(context, row.id)
    // Delete and reinsert, because SQLite does not free space when a row shrinks in place.
    await tx.run('DELETE FROM conversation WHERE account = ? AND id = ?', [account, row.id])
  }
  const local = row?.id ?? (await nextLocalId(context))
  await tx.run(insertEnded, [account, local, name, incarnation, event.position, states.deleted])
}

/** Marks a local deletion that must list every chunk of the conversation or fail with `conflict`. */
export const REQUIRE_ALL_CHUNKS = 'whole'

/** Rejects a tombstone that misses chunks added since it was built. They would otherwise stay on disk. */
async function assertAllChunksListed({ tx, event }: ApplyContext, local: number): Promise<void> {
  const named = new Set(event.parts.flatMap((part) => deletion.parse(part.value()).chunks.map((digest) => digest.toHex())))
  for (const { digest } of await digestsOf(tx, event.account, local)) {
    if (!named.has(digest.toHex())) throw new VivimError('conflict', 'The conversation changed while it was being deleted.')
  }
}
const deletion = eventTypes['library.conversation-deleted']

const insertEnded = `INSERT INTO conversation (account, id, name, incarnation, version, state, source, document, created, updated, messages, branches, hidden,
  archived, starred, inferred, contributions) VALUES (?, ?, ?, ?, ?, ?, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0)`
