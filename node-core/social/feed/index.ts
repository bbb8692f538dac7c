/** The feed: stored posts, replies, likes and reshares. */

export type { ExportedPost, PostChoice, PostExports } from './export-types.ts'
export {
  likeMessage,
  type PostRef,
  type ReplyBody,
  replyDeleteMessage,
  replyMessage,
  replyStatement,
  replyUpdateMessage,
  reshareMessage,
  threadMessage,
} from './messages.ts'
export { isClosed } from './rules.ts'
export { savedCopies, traceSavedPost } from './save.ts'
export type { Feed, Written } from './types.ts'
