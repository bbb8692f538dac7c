/** Catching up: a node says what it holds, and a contact answers with what is missing. See docs/reference/delivery.md. */
export { MAX_SUBJECTS } from './messages.ts'
export { restoredLinkStates, restoreOf } from './tables.ts'
export { pairScope } from './tree.ts'
export type { Answered, Asked, AwaitedFile, Item, Reconcile } from './types.ts'
