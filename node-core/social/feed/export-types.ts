/** The feed's interface for exports. */
import type { FeedItem, Reply } from '../../contract/api/social/feed.ts'
import type { LeftOut } from '../../contract/api/social/post-exports.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'

/** A post with its whole content, unless `truncated` says that only its excerpt could be read. */
export type ExportedPost = Omit<FeedItem, 'text'> & { truncated: boolean; thread: Reply[] }
export interface PostWithFiles {
  post: ExportedPost
  /** By the index of the attachment. */
  files: readonly Uint8Array[]
}
export type PostChoice = { leftOut: keyof LeftOut } | { read(): Promise<PostWithFiles> }

export interface PostExports {
  /** Errors: `not-found`, `forbidden`. */
  one(call: ScopedCall, id: string): Promise<ExportedPost>
  /** A circle's posts, or else the account's own and private ones, newest first. Posts outside the scope leave no trace. */
  list(call: ScopedCall, circle?: string): AsyncIterable<PostChoice>
  /** Why each post that `list` has for the circle is left out, or undefined if it is not. It decrypts only posts that have changed. */
  exclusions(call: ScopedCall, circle: string): Promise<(keyof LeftOut | undefined)[]>
  /** The account's own replies and reactions. */
  responses(call: ScopedCall): Promise<object[]>
}
