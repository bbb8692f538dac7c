/**
 * Records are small keyed values in an account's log: encrypted, synced between its devices and included in backups.
 * A write erases the versions that its device has seen, so only concurrent versions coexist.
 */
import type { z } from 'zod'
import type { BlobId } from '../../contract/ids.ts'
import type { AccountKeys } from '../../ports/sealer.ts'
import type { SourceRule } from '../source-rule.ts'
import type { SubjectRule } from '../subjects.ts'
import type { Highest, MergeRule } from './merge.ts'
import type { RepeatRule } from './repeat-rule.ts'

/** The parts of a reader and a batch that a repeat rule may use. */
interface RepeatReader {
  get<T>(collection: Collection<T>, key: string): Promise<T | undefined>
  all<T>(collection: Collection<T>, group?: string): Promise<{ key: string; value: T }[]>
}
interface RepeatBatch extends RepeatReader {
  put<T>(collection: Collection<T>, key: string, value: T): void
  delete<T>(collection: Collection<T>, key: string): void
}

export interface Collection<T> {
  /** Stored permanently, for example `circles.member`. */
  readonly name: string
  /** What a value is about. A change reloads the screens that show this subject. */
  readonly subject: SubjectRule<T>
  /** Which conversation a value's text comes from, so that Private and deletion reach it. */
  readonly source: SourceRule<NoInfer<T>>
  /** Values are DAG-CBOR (JSON plus bytes) of at most 250 KiB. Versions that do not match the schema are skipped on read. */
  readonly schema: z.ZodType<T>
  /** Secondary key for `list` and `count`. With concurrent versions, the last writer's group and sort value apply. */
  group?(value: T): string | undefined
  /** Integer that orders lists, highest first. Stored unencrypted. Defaults to the time of the write. */
  sort?(value: T): number
  /** Blobs to keep, sync and back up for as long as the value exists. */
  blobs?(value: T): readonly BlobId[]
  /** What becomes of concurrent versions. `merge.ts` has the shared rules. */
  readonly merge: MergeRule<NoInfer<T>>
  /**
   * For a record that grants something, such as a follower: a deletion wins over a concurrent write, which otherwise survives it.
   * A computer that has seen the deletion can write the record again. Each deleted key leaves a small record behind.
   */
  readonly deletionWins?: true
  /** Which of the changes since the backup `vivim restore --merge` repeats. Required unless the merge rule implies it. */
  readonly repeated?: RepeatRule<NoInfer<T>, RepeatBatch, RepeatReader>
}

const declared: Collection<unknown>[] = []
/** The collections that the modules loaded so far have defined. */
export const declaredCollections: readonly Collection<unknown>[] = declared

type RepeatDeclared<T> = { repeated: NonNullable<unknown> } | { deletionWins: true } | { merge: Highest<T> }

export function defineCollection<T>(collection: Collection<T> & RepeatDeclared<NoInfer<T>>): Collection<T> {
  declared.push(collection)
  return collection
}

/**
 * The collection of the deletions that win over concurrent writes. A deletion's key is the `recordId` of the deleted record, and
 * it is indexed as one of that record's versions. Releases up to 0.7.0 see an unknown collection.
 */
export const DELETIONS = 'records.deleted'

export const recordId = (collection: string, key: string): string => `${collection}\0${key}`
export const recordName = (keys: AccountKeys, collection: string, key: string): Uint8Array =>
  keys.keyed('record', collection === DELETIONS ? key : recordId(collection, key))
export const groupName = (keys: AccountKeys, collection: string, group: string): Uint8Array =>
  keys.keyed('record-group', `${collection}\0${group}`)
