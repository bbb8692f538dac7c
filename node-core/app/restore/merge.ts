/**
 * Brings the library that a restore or a pairing has set aside into the one that replaced it.
 * Invariants: restrictions, Private rules and deletions are committed before any content arrives, and every step can be repeated.
 */

import { MERGE_IMPORT } from '../../account/backup/staged-restore.ts'
import { attempt } from '../../contract/attempt.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import { eventTypes } from '../../contract/events.ts'
import { type ConversationId, toBase32 } from '../../contract/ids.ts'
import { asOwner } from '../../contract/owner-scope.ts'
import {
  conversationHash,
  conversationIdFor,
  findRow,
  headOf,
  rowColumns,
  type StoredRow,
  sourceOf,
  states,
} from '../../library/conversations/index.ts'
import { archiveOf } from '../../library/export/archive.ts'
import { exportFiles } from '../../library/export/files.ts'
import { mergedDeletions } from '../../library/imports/merged-deletions.ts'
import { carryOverPrivate } from '../../library/projects/carry-over.ts'
import { carryOverClosures } from '../../library/projects/merged-closures.ts'
import { readEvents } from '../../log/read.ts'
import type { MergeSide } from './merge-side.ts'
import { repeatRestrictions } from './repeat.ts'
import { repeatQuoteChanges } from './repeat-quotes.ts'

/** A deleted row has no id left, and its version is the position of the event that deleted it. */
async function deletedId({ context, account }: MergeSide, { version }: StoredRow): Promise<Uint8Array | undefined> {
  const [event] = await readEvents(context.reader, account.id, context.keysOf(account.id).sealer, version - 1, 1)
  return attempt(() => eventTypes['library.conversation-deleted'].parse(event?.parts[0]?.value()).conversation)
}

/** Resolves once the import is queued, which outlives the node. */
export async function mergeLibraries(from: MergeSide, into: MergeSide): Promise<void> {
  const { account, library, context } = from
  if (account.did === into.account.did) {
    await repeatQuoteChanges(from, into)
    await repeatRestrictions(from, into)
  }
  const [groups, ownGroups] = [await from.groupsOf(account.id), await into.groupsOf(into.account.id)]
  // If damage hides what the rules were, nothing counts as open.
  const { open } = (await from.scopeOf(account.did, {})().catch(ignoreErrors())) ?? {}
  const ownRow = (id: Uint8Array) =>
    findRow(into.context.reader, into.account.id, conversationHash(into.context.keysOf(into.account.id), id))
  const chosen: number[] = []
  const closed = new Map<number, string>()
  const removed: string[] = []
  const sql = `SELECT ${rowColumns} FROM conversation WHERE account = ? ORDER BY created, id`
  for (const row of await context.reader.all<StoredRow>(sql, [account.id])) {
    const deleted = row.state === states.deleted && (await deletedId(from, row))
    if (deleted) {
      const conversation = toBase32(deleted) as ConversationId
      removed.push(conversation)
      // Only an older copy of the same account has this id.
      if (((await ownRow(deleted))?.incarnation ?? Infinity) <= row.incarnation)
        await into.call('conversations.delete', { conversation }).catch(ignoreErrors('not-found'))
    }
    const head = attempt(() => headOf(account.id, context.keysOf(account.id), row))
    if (!head?.key) continue
    const id = conversationIdFor(into.account.did, sourceOf(row), head.key)
    const own = await ownRow(id)
    const isClosed = groups.private.has(row.id) || (!open?.[row.id] && own?.state !== states.shown)
    if (isClosed && !(own && from.account.did === into.account.did && ownGroups.private.has(own.id)))
      closed.set(row.id, toBase32(id))
    if (row.state === states.hidden) removed.push(toBase32(head.id))
    else if (row.state === states.shown && own?.state !== states.deleted) chosen.push(row.id)
  }
  await into.context.records(into.account.did).update(async (batch) => {
    await carryOverPrivate(batch, groups, ownGroups, closed)
    if (account.did !== into.account.did) await carryOverClosures(batch, context.records(account.did), groups.input)
    for (const id of removed) batch.put(mergedDeletions, id, account.did)
  })
  if (chosen.length > 0 || (await from.call('notes.list', { limit: 1 })).items.length > 0) {
    const { blobs, clock } = context
    const files = exportFiles({ library, blobs, account: asOwner(account), chosen, withNotes: true, now: clock.now() })
    await into.jobs.receive(into.account, MERGE_IMPORT, archiveOf(files, new AbortController().signal))
  }
  for (const { path, kind } of (await from.call('watching.list', {})).items)
    await into.call('watching.set', { path, kind }).catch(ignoreErrors('already-there', 'not-found', 'bad-request'))
}
