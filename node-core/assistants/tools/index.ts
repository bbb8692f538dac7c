/** The interface of the tools for other features. */

export type { Assistant } from './assistant.ts'
export { notesFor } from './notes.ts'
export { DAMAGED, type ToolResult } from './results.ts'
