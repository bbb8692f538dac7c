/** The feed's interface for federation. */
import type { FeedItem, Reply } from '../../contract/api/social/feed.ts'
import type { Did } from '../../contract/ids.ts'
import type { SearchSource } from '../search/index.ts'
import type { PostRef, ReplyBody } from './messages.ts'

export interface PostListener {
  /** While this is false, the account's own new posts may be left out. They are then stored in one commit. */
  isActive(account: Did): Promise<boolean>
  added(account: Did, id: string): Promise<void>
}

export interface Feed {
  readonly searchSources: readonly SearchSource[]
  /** Finds a stored post or reply by its id or Fediverse object id. For a reply, `parent` is that reply. */
  locate(account: Did, idOrUrl: string): Promise<{ post: PostRef; parent?: PostRef; public: boolean } | undefined>
  /** One of the account's own replies, if it is public. */
  publicReply(account: Did, id: string): Promise<ReplyBody | undefined>
  /** The public responses to one of the account's own public posts. */
  publicThread(account: Did, id: string): Promise<{ replies: Reply[]; likes: number; reshares: number }>
  /** A stored post that has not expired. */
  item(account: Did, id: string): Promise<FeedItem | undefined>
  /** Calls `listener` after a new post is stored, at least once. */
  onPost(listener: PostListener): void
  /** Removes the posts and responses of a Fediverse account that was deleted. */
  forget(account: Did, actor: string): Promise<void>
  /** The account's own and private posts, and its responses, as files for an export. */
  exportFiles(account: Did): AsyncIterable<{ path: string; content: string | Uint8Array }>
}
