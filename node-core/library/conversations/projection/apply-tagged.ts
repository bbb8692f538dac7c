/** Applies tag events. */
import type { PartOf } from '../../../contract/events.ts'
import type { Did } from '../../../contract/ids.ts'
import { positionOfChunk } from '../../../log/chunk-place.ts'
import type { StoredPart } from '../../../log/projection.ts'
import { openTagging, type SealedTagging, taggingName } from '../facets/taggings.ts'
import { compareText } from '../rules.ts'
import { type ApplyContext, linkChunk, OF_CONVERSATION } from './apply-context.ts'
import { markLeftover } from './clear.ts'
import { rowFor } from './target-row.ts'

interface KnownTagging {
  is_on: number
  milliseconds: number
  counter: number
  chunk: number
}
const selectKnown = 'SELECT is_on, milliseconds, counter, chunk FROM tagging WHERE account = ? AND conversation = ? AND name = ?'
const upsertTagging = `INSERT INTO tagging (account, conversation, name, is_on, milliseconds, counter, chunk) VALUES (?, ?, ?, ?, ?, ?, ?)
  ON CONFLICT (account, conversation, name) DO UPDATE SET is_on = excluded.is_on, milliseconds = excluded.milliseconds, counter = excluded.counter, chunk = excluded.chunk`

export async function applyTagged(
  context: ApplyContext,
  part: StoredPart,
  { target, tag, on }: PartOf<'library.tagged'>,
): Promise<void> {
  const { tx, event, keys, tags } = context
  const { account, time } = event
  const local = await rowFor(context, target)
  if (local === undefined) {
    await markLeftover(tx, account, part.chunk)
    return
  }
  const name = taggingName(keys, target, tag)
  const known = await tx.get<KnownTagging>(selectKnown, [account, local, name])
  if (known) {
    const later = known.milliseconds - time[0] || known.counter - time[1] || (await breakTie(context, known, part, { tag, on }))
    // Link the losing chunk to the conversation so that they are deleted together.
    await linkChunk(context, local, OF_CONVERSATION, later > 0 ? part.chunk : known.chunk)
    if (later > 0) return
  }
  await tx.run(upsertTagging, [account, local, name, Number(on), time[0], time[1], part.chunk])
  if (on || known?.is_on) await tags.change(context, local, { tag, was: known?.is_on === 1, on })
}

const selectTaggingChunk = `SELECT d.did, k.digest, k.sealed FROM chunk k JOIN event e ON e.account = k.account AND e.position = ?
  JOIN device d ON d.account = e.account AND d.id = e.device WHERE k.account = ? AND k.id = ? AND k.sealed IS NOT NULL`

/** Breaks a timestamp tie. Positive if the stored tagging wins, negative if the new one does. */
async function breakTie(
  { tx, event, keys }: ApplyContext,
  known: KnownTagging,
  { digest }: Pick<StoredPart, 'digest'>,
  { tag, on }: Pick<PartOf<'library.tagged'>, 'tag' | 'on'>,
): Promise<number> {
  const tagging = await tx.get<{ did: Did } & SealedTagging>(selectTaggingChunk, [
    positionOfChunk(event.account, known.chunk),
    event.account,
    known.chunk,
  ])
  if (!tagging) return -1
  return (
    compareText(tagging.did, event.device) ||
    // A cloned device key can sign two events with one timestamp. Removal wins.
    Number(on) - known.is_on ||
    compareText(openTagging(event.account, keys, tagging).tag, tag) ||
    // Identical taggings: pick the same one on every device.
    Buffer.compare(tagging.digest, digest) ||
    1
  )
}
