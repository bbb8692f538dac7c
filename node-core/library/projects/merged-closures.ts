/**
 * The sessions that a deleted upload had closed in an account before it was merged into this one. Only their former ids are left,
 * which are hashes with that account and cannot be translated. So each conversation's former id is computed instead.
 */
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection, lastWriter, type RecordBatch, type RecordReader } from '../../base/records/index.ts'
import { did } from '../../contract/api/fields.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { uploadOf } from '../../contract/library/uploads.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import { type AccountRef, conversationIdFor, headOf, rowsAt, sourceOf } from '../conversations/index.ts'
import type { GroupInput } from './group-types.ts'

const ROWS_PER_STEP = 200

/** The former account, by the session's id in it. */
export const mergedClosures = defineCollection({
  name: 'projects.merged-closure',
  source: 'none',
  subject: 'library',
  schema: did,
  merge: lastWriter,
  repeated: 'merged',
})

/** A session that is in the merged library arrives as private, so only the others need a record. */
export async function carryOverClosures(
  batch: RecordBatch,
  from: RecordReader,
  { account, copied, locals, deleted }: GroupInput,
): Promise<void> {
  for (const { key, value } of await from.all(mergedClosures)) batch.put(mergedClosures, key, value)
  for (const [id, originals] of copied)
    if (!locals.has(id) && originals.every((one) => deleted.has(one))) batch.put(mergedClosures, id, account)
}

/** The closed sessions that the conversations `locals` are, or are uploads of. */
export async function closedBeforeMerge(
  { reader, keysOf }: ContextWith<'keysOf' | 'reader'>,
  account: AccountRef,
  closures: ReadonlyMap<string, Did>,
  locals: readonly number[],
): Promise<string[]> {
  const accounts = [...new Set(closures.values())]
  return await mapInSteps(accounts.length > 0 ? locals : [], ROWS_PER_STEP, async (some) =>
    (await rowsAt(reader, account.id, some)).flatMap((row) => {
      const key = headOf(account.id, keysOf(account.id), row)?.key
      const idIn = (owner: Did): string =>
        toBase32(conversationIdFor(owner, sourceOf(row), uploadOf(key ?? '')?.key ?? key ?? ''))
      return key && accounts.some((former) => closures.has(idIn(former))) ? idIn(account.did) : []
    }),
  )
}
