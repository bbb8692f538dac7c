/** The imports feature's interface for other features. */

export { isImportUndone } from './intake/reads.ts'
export type { ImportJobs } from './jobs.ts'
export { findImport, type ImportRecord } from './records.ts'
export { suggestFolders } from './watching/suggestions.ts'

/** Reads single sessions from opencode's database. It is loaded only when needed. */
export const loadOpencodeReader = () => import('./formats/opencode/one-session.ts')
export { idOfPointer } from './formats/chatgpt/assets.ts'
