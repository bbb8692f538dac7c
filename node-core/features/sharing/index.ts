/** Shares, policies and consent. */
export { postDelete, postIdOf, postPublish, postUpdate } from './messages.ts'
export type { PostStore, Sharing } from './types.ts'
