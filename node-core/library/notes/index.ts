/** The notes feature's interface for other features. */
export { compactNotes, eraseLateNoteWrites } from './compaction.ts'
