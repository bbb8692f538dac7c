/** Contacts compare what they should both hold, and fetch the difference. See docs/reference/delivery.md. */
export { pairScope } from './tree.ts'
export type { Item, Reconcile } from './types.ts'
