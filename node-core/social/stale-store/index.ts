/** Notices a data folder that was rolled back or copied. See docs/reference/conflicts.md. */
export { createStaleStoreRecovery } from './recovery.ts'
