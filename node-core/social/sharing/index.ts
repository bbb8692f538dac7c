/** Shares, policies and consent. */

export { noteSavedCopy } from './editing/saved-copies.ts'
export type { LinkedShare } from './outside/link-state.ts'
export type { PhoneShare } from './outside/phone-page.ts'
export { STAND_IN } from './rules/compare-units.ts'
export { quotedText } from './rules/excerpt.ts'
export { postDelete, postDirect, postFetch, postIdOf, postPublish, postUpdate } from './rules/messages.ts'
export { indexNow } from './rules/unit-edits.ts'
export { afterRevocations } from './sending/after-device-revoked.ts'
export { conversationsIn, keptPackages, shares, titleOf } from './store/collections.ts'
export { awaitsConfirmation } from './store/restore-hold.ts'
export type { Sharing } from './types.ts'
