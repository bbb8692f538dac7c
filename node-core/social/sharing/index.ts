/** Shares, policies and consent. */

export { afterRevocations } from './after-revocations.ts'
export { quotedText } from './content/excerpt.ts'
export { postDelete, postDirect, postFetch, postIdOf, postPublish, postUpdate } from './messages.ts'
export { noteSavedCopy } from './saved-copies.ts'
export { conversationsIn, keptPackages, shares, titleOf } from './store.ts'
export type { LinkedShare, PhoneShare, Sharing } from './types.ts'
export { indexNow } from './unit-edits.ts'
export { STAND_IN } from './updates/compare.ts'
