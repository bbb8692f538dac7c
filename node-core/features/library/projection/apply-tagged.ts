/** Applying a person's tags. */
import type { PartOf } from '../../../contract/events.ts'
import type { Did } from '../../../contract/ids.ts'
import type { StoredPart } from '../../../log/projection.ts'
import { openTagging, type SealedTagging, taggingName } from '../facets/taggings.ts'
import { compareText } from '../rules.ts'
import { type ApplyContext, OF_CONVERSATION, said } from './apply-context.ts'
import { leaveChunk } from './clear.ts'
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
    await leaveChunk(tx, account, part.chunk)
    return
  }
  const name = taggingName(keys, target, tag)
  const known = await tx.get<KnownTagging>(selectKnown, [account, local, name])
  if (known) {
    const later =
      known.milliseconds - time[0] || known.counter - time[1] || (await compareAtOnce(context, known, part, { tag, on }))
    // of the two the one that does not count stands with what else was said
    await said(context, local, OF_CONVERSATION, later > 0 ? part.chunk : known.chunk)
    if (later > 0) return
  }
  await tx.run(upsertTagging, [account, local, name, Number(on), time[0], time[1], part.chunk])
  if (on || known?.is_on) await tags.change(context, local, { tag, was: known?.is_on === 1, on })
}

const selectSaid = `SELECT d.did, k.digest, k.sealed FROM chunk k JOIN event e ON e.account = k.account AND e.position = k.position
  JOIN device d ON d.account = e.account AND d.id = e.device WHERE k.id = ? AND k.sealed IS NOT NULL`

/** Of two words that were said at the same time: above 0 where the known one counts, below where the new one does. */
async function compareAtOnce(
  { tx, event, keys }: ApplyContext,
  known: KnownTagging,
  { digest }: Pick<StoredPart, 'digest'>,
  { tag, on }: Pick<PartOf<'library.tagged'>, 'tag' | 'on'>,
): Promise<number> {
  const said = await tx.get<{ did: Did } & SealedTagging>(selectSaid, [known.chunk])
  if (!said) return -1
  return (
    compareText(said.did, event.device) ||
    // a device whose key was in use twice may say two things at once: then taking away wins
    Number(on) - known.is_on ||
    compareText(openTagging(event.account, keys, said).tag, tag) ||
    // the same word twice: any of the two, and the same one everywhere
    Buffer.compare(said.digest, digest) ||
    1
  )
}
