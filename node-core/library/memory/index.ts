/** The memory feature's interface for other features. */

export type { AssistantMemory } from './for-assistants.ts'
export type { ReadMemory } from './memory.ts'
