/** The notes feature's interface for other features. */
export { compactNotes, eraseLateNoteWrites } from './compaction.ts'
export { type Edits, editedLibrary, editsAmong, editsIn, titleAsEdited } from './edited.ts'
