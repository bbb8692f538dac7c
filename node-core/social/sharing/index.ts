/** Shares, policies and consent. */

export { quotedText } from './content/excerpt.ts'
export { postDelete, postFetch, postIdOf, postPublish, postUpdate } from './messages.ts'
export type { Sharing } from './types.ts'
export { indexNow } from './unit-edits.ts'
