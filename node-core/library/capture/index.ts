/** Saving single conversations from links, pastes and the browser extension. */
export type { OwnerCall } from './link-copies.ts'
