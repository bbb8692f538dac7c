/** Repeats in a restored store the restrictions that the same account made in the store that it replaced. Safe to run again. */
import { isDeepStrictEqual } from 'node:util'
import { withAllowance } from '../../base/allowance.ts'
import { type Collection, declaredCollections, type FollowUp, type RecordBatch } from '../../base/records/index.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { MergeSide } from './merge-side.ts'

const RECORDS_PER_COMMIT = 100

async function putMerged<T>(batch: RecordBatch, collection: Collection<T>, key: string, later: T): Promise<undefined> {
  const { merge } = collection
  const restored = await batch.get(collection, key)
  const conflict = { account: undefined, changedBy: () => 'both' as const }
  const combine = (older: T): T => (typeof merge === 'function' ? merge(older, later) : merge.combine(older, later, conflict))
  const value = restored === undefined ? later : combine(restored)
  if (!isDeepStrictEqual(value, restored)) batch.put(collection, key, value)
}

async function repeatCollection<T>(from: MergeSide, into: MergeSide, collection: Collection<T>): Promise<FollowUp[]> {
  const { repeated } = collection
  if (!repeated) return []
  const { did } = into.account
  const entries = await from.context.records(did).all(collection)
  const followUps: FollowUp[] = []

  /** Skips lost files. A record whose file is missing cannot be read, which is the safe result. */
  async function copyBlobs(value: T | undefined): Promise<void> {
    for (const id of (value !== undefined && collection.blobs?.(value)) || [])
      if ((await into.context.blobs.size(did, id)) === undefined)
        await into.context.blobs
          .put(did, from.context.blobs.read(did, id))
          .catch(ignoreErrors('blob-not-found', 'storage-corrupt'))
  }
  while (entries.length > 0)
    await into.context.records(did).update(async (batch) => {
      for (const { key, value } of entries.splice(0, RECORDS_PER_COMMIT)) {
        const followUp = await (repeated === 'merged' ? putMerged(batch, collection, key, value) : repeated(batch, key, value))
        if (followUp) followUps.push(followUp)
        await copyBlobs(await batch.get(collection, key))
      }
    })
  return followUps
}

/** All records are written before any follow-up, because a follow-up may queue messages. */
export async function repeatRestrictions(from: MergeSide, into: MergeSide): Promise<void> {
  const followUps: FollowUp[] = []
  for (const collection of declaredCollections)
    followUps.push(...(await withAllowance('protective', () => repeatCollection(from, into, collection))))
  // The restriction already holds, so a follow-up that fails must not stop the others.
  for (const followUp of followUps) await followUp(into.call).catch(ignoreErrors())
}
