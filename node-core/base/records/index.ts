/** Keyed values in an account's log: the storage of all social features. */
export { type Collection, declaredCollections, defineCollection, groupName } from './collection.ts'
export { encodable } from './encodable.ts'
export { changes } from './memo.ts'
export { both, byField, type Conflict, either, highest, lastWriter, pickField, type TrackingRule } from './merge.ts'
export { type Listed, type ListedPage, loadRecord, openPage, type RecordReader, recordReader } from './read.ts'
export { assertAllIndexed, createRecords, isPostponed, type RecordBatch, type Records } from './records.ts'
export type { FollowUp } from './repeat-rule.ts'
export type { Entry } from './versions.ts'
