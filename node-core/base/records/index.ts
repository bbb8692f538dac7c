/** Keyed values in an account's log: the storage of all social features. */
export { type Collection, defineCollection, groupName } from './collection.ts'
export { changes } from './memo.ts'
export { type Entry, type Listed, type ListedPage, loadRecord, openPage, type RecordReader, recordReader } from './read.ts'
export { assertAllIndexed, createRecords, encodable, type RecordBatch, type Records } from './records.ts'
