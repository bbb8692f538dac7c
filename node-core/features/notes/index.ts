/** The notes feature's interface for other features. */
export { compactNotes, dropLate } from './compaction.ts'
