/** The feed's interface for federation. */
import type { FeedItem, Reply } from '../../contract/api/feed.ts'
import type { Did } from '../../contract/ids.ts'
import type { StoredPost } from '../../contract/post.ts'
import type { PostRef, ReplyBody } from './messages.ts'

export type PostSource = (account: Did, url: string) => Promise<StoredPost>

export interface Feed {
  /** Finds a stored post or reply by its id or Fediverse object id. For a reply, `parent` is that reply. */
  locate(account: Did, idOrUrl: string): Promise<{ post: PostRef; parent?: PostRef } | undefined>
  /** One of the account's own replies, if it is public. */
  publicReply(account: Did, id: string): Promise<ReplyBody | undefined>
  /** The public responses to one of the account's own public posts. */
  publicThread(account: Did, id: string): Promise<{ replies: Reply[]; likes: number; reshares: number }>
  /** The account's feed, private posts included. */
  list(account: Did, page: { cursor?: string | undefined; limit: number }): Promise<{ items: FeedItem[]; next: string | null }>
  /** Registers the function that fetches a reshared Fediverse post from its origin. */
  setPostSource(source: PostSource): void
}
