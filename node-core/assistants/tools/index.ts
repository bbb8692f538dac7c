/** The interface of the tools for other features. */
export type { Assistant } from './assistant.ts'
export { NOT_CURRENT, type ToolResult } from './results.ts'
