/** Contacts compare what they should both hold, and fetch the difference. See docs/delivery.md. */
export { pairScope } from './tree.ts'
export type { Item, Reconcile } from './types.ts'
