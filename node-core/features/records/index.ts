/** Keyed values in an account's log: the storage of all social features. */
export { type Collection, defineCollection } from './collection.ts'
export type { Entry, RecordReader } from './read.ts'
export type { RecordBatch, Records } from './records.ts'
