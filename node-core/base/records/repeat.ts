/** What `app/restore/repeat.ts` needs to know about a collection's records. */
import { type Collection, recordName } from './collection.ts'
import { covers } from './history.ts'
import { loadRecord, type RecordSource } from './read.ts'
import type { RecordBatch } from './records.ts'
import type { FollowUp } from './repeat-rule.ts'

type RepeatDeletion = (batch: RecordBatch, key: string) => FollowUp | Promise<void>

export const deletionSteps = new WeakMap<Collection<unknown>, RepeatDeletion>()

/**
 * For a deletion that takes other records along, or that others must hear of. A follow-up still finds the record, which is
 * deleted afterwards in any case.
 */
export const whenDeletionIsRepeated = <T>(collection: Collection<T>, step: RepeatDeletion): void =>
  void deletionSteps.set(collection, step)

/** Whether `replaced` has deleted a record without `restored` knowing. A record that it merely lacks may be newer than it is. */
export async function wasDeletedSince<T>(
  replaced: RecordSource,
  restored: RecordSource,
  collection: Collection<T>,
  key: string,
): Promise<boolean> {
  const load = (source: RecordSource) => loadRecord(source, collection, recordName(source.keys(), collection.name, key))
  const later = await load(replaced)
  return !later.entry && !covers((await load(restored)).history.deletions, later.history.deletions)
}
