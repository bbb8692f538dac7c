/** Applies import parts without precomputed rows, for rebuilds and for events from other devices. */

import { decode } from '@ipld/dag-cbor'
import { awaitBlob } from '../../../base/files/index.ts'
import type { Message } from '../../../contract/content.ts'
import { sources } from '../../../contract/content.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import { type Did, isBlobId } from '../../../contract/ids.ts'
import type { StoredEvent, StoredPart } from '../../../log/projection.ts'
import { importedFacets, writeFacets } from '../facets/facets.ts'
import { addBlobUses, blobsIn } from '../files/blob-uses.ts'
import { outcomes } from '../ingest/prepared.ts'
import { type ConversationState, carryOverEdits, emptyState, mergeAll } from '../rules.ts'
import { type ContributionValue, contributionFrom, contributionOf } from '../store/content.ts'
import { findRow, loadStamps, loadState, type StoredRow, stampFrom } from '../store/load.ts'
import { conversationHash, rowOf } from '../store/rows.ts'
import { states } from '../store/tables.ts'
import type { TreeEntry } from '../store/tree-block.ts'
import { viewOf } from '../store/view.ts'
import { type ApplyContext, isErased, isUndone, nextLocalId } from './apply-context.ts'
import { markLeftover, removeIncarnation } from './clear.ts'
import { documentsOf, ordinalsOf, retitle } from './documents.ts'
import { isOutdated, markOutdated } from './outdated.ts'
import { insertContribution, recordImportOutcome, writeRow } from './write.ts'

/** A decoded part and the event containing it. */
export interface DecodedPart {
  event: StoredEvent
  part: StoredPart
  contribution: ContributionValue
}

/** Decodes an event's parts. Error: `event-schema`. */
export const decodeParts = (event: StoredEvent, parts: readonly { part: StoredPart; value: unknown }[]): DecodedPart[] =>
  parts
    .map(({ part, value }) => ({ event, part, contribution: contributionOf(value, part.parsed) }))
    // A newer version's source stays in the log. `upgrade.ts` has it replayed once the source is known.
    .filter(({ contribution }) => sources.includes(contribution.source))

/** Groups parts by conversation, incarnation and import, in arrival order. */
export function groupParts(parts: readonly DecodedPart[]): DecodedPart[][] {
  const runs = new Map<string, DecodedPart[]>()
  for (const one of parts) {
    const { conversation, incarnation, import: importId } = one.contribution
    const key = `${conversation.toHex()}/${incarnation}/${importId.toHex()}`
    const run = runs.get(key)
    if (run) run.push(one)
    else runs.set(key, [one])
  }
  return [...runs.values()]
}

/** Applies a group of parts with one read and one write of the conversation. `context` belongs to the last part. */
export async function applyContributions(context: ApplyContext, run: readonly DecodedPart[]): Promise<void> {
  const { tx, event, keys } = context
  const { account } = event
  const contribution = run[0]?.contribution
  if (!contribution) return
  const row = await findRow(tx, account, conversationHash(keys, contribution.conversation))
  // Late parts never revive a deleted incarnation.
  if (
    row &&
    (contribution.incarnation < row.incarnation || (contribution.incarnation === row.incarnation && row.state === states.deleted))
  ) {
    for (const { part } of run) await markLeftover(tx, account, part.chunk)
    return
  }
  const continued = row?.head != null && contribution.incarnation === row.incarnation ? row : undefined
  const local = continued?.id ?? (await nextLocalId(context))
  if (row && !continued) await removeIncarnation(context, row.id)
  const firstN = continued?.contributions ?? 0
  for (const [at, one] of run.entries()) {
    await insertContribution(tx, one.event, {
      conversation: local,
      n: firstN + at,
      chunk: one.part.chunk,
      import: one.contribution.import,
      updated: one.contribution.updated,
    })
  }
  await addBlobUses(context, local, new Set(run.flatMap((one) => [...blobsIn(one.contribution)])))
  const known = continued && (await loadState(tx, account, keys, continued))
  const place: MergeTarget = { local, firstN, continued, known, total: firstN + run.length }
  if (await isUndone(context, contribution.import)) {
    await keepHidden(context, contribution, place)
    // An erased import's remaining parts belong to the imports that vouch for them.
    if (!(await isErased(context, contribution.import)))
      await recordImportOutcome(tx, account, contribution.import, local, outcomes.unchanged, 0)
    return
  }
  const { added, changes } = await merge(context, run, contribution, place)
  if (isOutdated(contribution)) await markOutdated(tx, account, local)
  const outcome = continued?.state !== states.shown ? outcomes.imported : changes ? outcomes.updated : outcomes.unchanged
  await recordImportOutcome(tx, account, contribution.import, local, outcome, added)
}

interface MergeTarget {
  local: number
  /** Number of the group's first contribution. `total` is the contribution count including the group. */
  firstN: number
  total: number
  /** The existing row being extended. `known` is its state. */
  continued: StoredRow | undefined
  known: ConversationState | undefined
}

/** Merges the parts and writes the visible state. */
async function merge(
  context: ApplyContext,
  run: readonly DecodedPart[],
  { conversation, source, key, incarnation }: ContributionValue,
  { local, firstN, total, continued, known }: MergeTarget,
): Promise<{ added: number; changes: boolean }> {
  const { tx, event, keys } = context
  const { account } = event
  const shown = continued?.state === states.shown ? known : undefined
  const state = shown ?? carryOverEdits(emptyState(conversation, source, key), known)
  const stampOf = stampFrom(await loadStamps(tx, account, local))
  const before = viewOf(state).title
  const contributions = run.map(({ contribution }, at) => contributionFrom(contribution, firstN + at, stampOf(firstN + at)))
  const merged = mergeAll(state, contributions, stampOf)
  const messages = new Map<string, Message>()
  for (const [at, { contribution }] of run.entries())
    await readMessages(context, local, contribution, contributions[at]?.entries ?? [], merged.changed, messages)
  const view = viewOf(state)
  const documents = [...documentsOf(local, merged.changed, messages), ...retitle(state, before, merged.dead, local, view)]
  const dead = known && !shown ? [...merged.dead, ...ordinalsOf(known)] : merged.dead
  if (dead.length > 0) await context.documents.remove(tx, account, local, dead)
  await context.documents.put(tx, account, documents)
  const row = rowOf(state, account, keys, view)
  await writeRow(tx, event, {
    local,
    base: continued?.version ?? 0,
    incarnation,
    state: states.shown,
    contributions: total,
    fingerprint: null,
    row,
  })
  await writeFacets(tx, event, local, 'imported', importedFacets(account, local, keys, view))
  return merged
}

/** Records parts of an already undone import without showing them. */
async function keepHidden(
  { tx, event, keys }: ApplyContext,
  { conversation, source, key, incarnation }: ContributionValue,
  { local, total, continued, known }: MergeTarget,
): Promise<void> {
  const { account, position } = event
  if (continued?.state === states.shown) {
    await tx.run('UPDATE conversation SET contributions = ?, version = ? WHERE account = ? AND id = ?', [
      total,
      position,
      account,
      local,
    ])
    return
  }
  const row = rowOf({ ...(known ?? emptyState(conversation, source, key)), source, key }, account, keys)
  await writeRow(tx, event, {
    local,
    base: continued?.version ?? 0,
    incarnation,
    state: states.hidden,
    contributions: total,
    fingerprint: null,
    row,
  })
}

/**
 * Adds a contribution's `wanted` messages to `into`. `entries` are the contribution's entries. Oversized messages are read
 * from their blob; if it is missing, they are skipped and indexed when it arrives.
 */
export async function readMessages(
  context: ApplyContext,
  conversation: number,
  contribution: ContributionValue,
  entries: readonly Pick<TreeEntry, 'id' | 'hash'>[],
  wanted: readonly Pick<TreeEntry, 'id' | 'hash' | 'ordinal'>[],
  into: Map<string, Message>,
): Promise<void> {
  const known = new Map(wanted.map((entry) => [entry.id, entry]))
  for (const [index, stored] of contribution.messages.entries()) {
    const entry = entries[index]
    const place = entry && known.get(entry.id)
    if (!place || place.hash !== entry.hash) continue
    const message = 'spilled' in stored ? await spilledMessage(context, context.event.owner, stored.spilled) : stored
    if (message) into.set(entry.id, message)
    else if ('spilled' in stored && isBlobId(stored.spilled))
      await awaitBlob(context, stored.spilled, { conversation, ordinal: place.ordinal })
  }
}

/** Returns undefined if the blob has not arrived. */
export async function spilledMessage(
  { readBlob }: Pick<ApplyContext, 'readBlob'>,
  owner: Did,
  id: string,
): Promise<Message | undefined> {
  if (!isBlobId(id)) return undefined
  const bytes = await readBlob(owner, id).catch(ignoreErrors('blob-not-found'))
  return bytes && decode<Message>(bytes)
}
