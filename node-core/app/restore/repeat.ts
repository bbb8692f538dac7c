/** Repeats in a restored store the restrictions that the same account made in the store that it replaced. Safe to run again. */
import { isDeepStrictEqual } from 'node:util'
import { withAllowance } from '../../base/allowance.ts'
import {
  type Collection,
  declaredCollections,
  deletionSteps,
  type FollowUp,
  type RecordBatch,
  wasDeletedSince,
} from '../../base/records/index.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { MergeSide } from './merge-side.ts'
import { repeatEvents } from './repeat-events.ts'
import { repeatOutbox } from './repeat-outbox.ts'

const RECORDS_PER_COMMIT = 100

const isHighest = ({ merge }: Collection<unknown>): boolean => 'isHighest' in merge

function combined<T>({ merge }: Collection<T>, restored: T, later: T): T {
  const conflict = { account: undefined, changedBy: () => 'both' as const }
  return typeof merge === 'function' ? merge(restored, later) : merge.combine(restored, later, conflict)
}

async function inBatches<Item>(
  { context, account }: MergeSide,
  items: readonly Item[],
  write: (batch: RecordBatch, item: Item) => unknown,
): Promise<void> {
  for (let at = 0; at < items.length; at += RECORDS_PER_COMMIT)
    await context.records(account.did).update(async (batch) => {
      for (const item of items.slice(at, at + RECORDS_PER_COMMIT)) await write(batch, item)
    })
}

async function repeatValues<T>(from: MergeSide, into: MergeSide, collection: Collection<T>): Promise<FollowUp[]> {
  const rule = collection.repeated ?? (isHighest(collection) ? 'combined' : undefined)
  if (typeof rule !== 'function' && rule !== 'combined' && rule !== 'merged') return []
  const { did } = into.account
  const followUps: FollowUp[] = []

  /** Skips lost files. A record whose file is missing cannot be read, which is the safe result. */
  async function copyBlobs(value: T | undefined): Promise<void> {
    for (const id of (value !== undefined && collection.blobs?.(value)) || [])
      if ((await into.context.blobs.size(did, id)) === undefined)
        await into.context.blobs
          .put(did, from.context.blobs.read(did, id))
          .catch(ignoreErrors('blob-not-found', 'storage-corrupt'))
  }
  await inBatches(into, await from.context.records(did).all(collection), async (batch, { key, value: later }) => {
    if (typeof rule === 'function') {
      const followUp = await rule(batch, key, later, { account: did, replaced: from.context.records(did) })
      if (followUp) followUps.push(followUp)
    } else {
      const restored = await batch.get(collection, key)
      if (restored === undefined && rule === 'combined') return
      const value = restored === undefined ? later : combined(collection, restored, later)
      if (!isDeepStrictEqual(value, restored)) batch.put(collection, key, value)
    }
    if (collection.blobs) await copyBlobs(await batch.get(collection, key))
  })
  return followUps
}

/** A shared cache with the name of a `highest` collection holds values of the same kind, such as strangers' replies. */
async function repeatCached(from: MergeSide, into: MergeSide, collection: Collection<unknown>): Promise<void> {
  const { name } = collection
  const [cache, rows] = [into.context.caches.get(name), into.context.sharedRows.kinds.get(name)]
  if (!cache || !rows?.keyOf || !isHighest(collection)) return
  const { did } = into.account
  let cursor: string | undefined
  do {
    const page = await cache.list(did, { cursor, limit: RECORDS_PER_COMMIT })
    const keys = page.items.map(rows.keyOf)
    const logged = await from.context.records(did).getMany(collection, keys)
    const cached = await from.context.caches.get(name)?.getMany(did, keys)
    for (const [at, key] of keys.entries()) {
      const [restored, later] = [page.items[at], logged[at] ?? cached?.[at]]
      // In a tie the backup's value stays.
      if (later !== undefined && combined(collection, later, restored) !== restored) await rows.write(did, key, later)
    }
    cursor = page.next ?? undefined
  } while (cursor)
}

async function deletedKeys(from: MergeSide, into: MergeSide, collection: Collection<unknown>): Promise<string[]> {
  const sourceOf = ({ context: { reader, keysOf }, account: { id } }: MergeSide) => ({
    reader,
    account: id,
    keys: () => keysOf(id),
  })
  const keys: string[] = []
  for (const { key } of collection.deletionWins ? await into.context.records(into.account.did).all(collection) : [])
    if (await wasDeletedSince(sourceOf(from), sourceOf(into), collection, key)) keys.push(key)
  return keys
}

/** All values are written before any follow-up, because a follow-up may queue messages. */
export const repeatRestrictions = (from: MergeSide, into: MergeSide): Promise<void> =>
  withAllowance('protective', async () => {
    await repeatOutbox(from, into)
    const followUps: FollowUp[] = []
    const awaitingFollowUp: { collection: Collection<unknown>; key: string }[] = []
    for (const collection of declaredCollections) {
      followUps.push(...(await repeatValues(from, into, collection)))
      await repeatCached(from, into, collection)
      await inBatches(into, await deletedKeys(from, into, collection), async (batch, key) => {
        const followUp = await deletionSteps.get(collection)?.(batch, key)
        if (!followUp) return batch.delete(collection, key)
        // First, so that no other follow-up sends anything to someone who was removed.
        followUps.unshift(followUp)
        awaitingFollowUp.push({ collection, key })
      })
    }
    // The restrictions are already stored, so a follow-up that fails must not stop the others.
    for (const followUp of followUps) await followUp(into.call).catch(ignoreErrors())
    await inBatches(into, awaitingFollowUp, (batch, { collection, key }) => batch.delete(collection, key))
    await repeatEvents(from, into)
  })
