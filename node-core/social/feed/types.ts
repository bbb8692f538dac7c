/** The feed's interface for federation. */

import type { FeedItem, Reply } from '../../contract/api/social/feed.ts'
import type { Cursor, Did } from '../../contract/ids.ts'
import type { ProjectLink, StoredPost } from '../../contract/social/post.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'
import type { PostSource } from '../search/index.ts'
import type { PostExports } from './export-types.ts'
import type { PostRef, ReplyBody } from './messages.ts'

export interface PostListener {
  /** While this is false, the account's own new posts may be left out. They are then stored in one commit. */
  isActive(account: Did): Promise<boolean>
  added(account: Did, id: string): Promise<void>
}

interface Located {
  readonly post: PostRef
  readonly parent?: PostRef
  readonly public: boolean
  /** For a Fediverse reply, this is when it arrived. */
  readonly revision: number
  readonly published: number
  /** The people who reshared `post` to the account. */
  readonly via: readonly string[]
  /** The Fediverse group in whose thread it is. */
  readonly group?: string | undefined
  /** Whether the post's server answers requests to quote it. */
  readonly approvesQuotes?: boolean | undefined
  /** For an own reply: the URL of its approval. */
  readonly approvedBy?: string | undefined
}

export interface Quotation {
  readonly text: string
  /** The content warning of the quoted post. */
  readonly warning: string | undefined
}

export interface Decision {
  readonly from: string
  readonly approval: 'approved' | 'rejected'
  readonly approvedBy?: string | undefined
}

/** A post, or a reply under `post`. */
export interface Written {
  readonly post: StoredPost
  readonly circles: readonly string[]
  readonly writer: string
  readonly key: string
  /** The same for all readers, until the text changes. */
  readonly version: string
  readonly text: string
}

export interface Feed {
  readonly searchSources: readonly PostSource[]
  /** Finds a stored post or reply by its id or Fediverse object id. For a reply, `parent` is that reply. */
  locate(account: Did, idOrUrl: string): Promise<Located | undefined>
  /** The author of the stored post or reply with this Fediverse object id, in one query. */
  remoteAuthor(account: Did, kind: 'post' | 'reply', url: string): Promise<string | undefined>
  /** Lets a Fediverse post or reply that was removed be stored again. */
  forgetRemoval(account: Did, kind: 'post' | 'reply', id: string): Promise<void>
  /** Records a Fediverse account's decision on an own reply. False unless that reply answers them. */
  decideReply(account: Did, id: string, decision: Decision): Promise<boolean>
  /** Takes back an own like or reshare of a post or reply. */
  undoReaction(account: Did, kind: 'like' | 'reshare', id: string): Promise<unknown>
  /** The passage of a public post that a reply quotes, as a Markdown quotation. */
  quotation(account: Did, reply: ReplyBody): Promise<Quotation | undefined>
  deleteReply(account: Did, id: string): Promise<void>
  /** Deletes every reply that the account wrote, and tells its recipients. */
  deleteOwnReplies(account: Did): Promise<void>
  /** The public replies to one of the account's own posts, oldest first. */
  publicReplies(account: Did, id: string): Promise<PostRef[]>
  /** One of the account's own replies, if it is public. */
  publicReply(account: Did, id: string): Promise<ReplyBody | undefined>
  /** The public responses to one of the account's own public posts. */
  publicThread(account: Did, id: string): Promise<{ replies: Reply[]; likes: number; reshares: number }>
  /** A stored reply, if its post is stored and has not expired. */
  reply(account: Did, id: string): Promise<(ReplyBody & { author: string }) | undefined>
  /** A post or a reply that is in the feed. */
  written(account: Did, id: string): Promise<Written | undefined>
  /** By id: the account's own posts and replies that were removed from a circle. */
  ownRemovals(account: Did, circle: string): Promise<ReadonlyMap<string, { post: string; text: string | undefined }>>
  /** A stored post that has not expired. */
  item(account: Did, id: string): Promise<FeedItem | undefined>
  /** The posts in a project's circle that name one of its repositories, newest first. */
  ofProject(
    call: ScopedCall,
    project: ProjectLink,
    page: { cursor?: string | undefined; limit: number },
  ): Promise<{ items: FeedItem[]; next: Cursor | null }>
  /** How many of those arrived after both `since` and the user's last look at the feed. */
  countUnread(call: ScopedCall, project: ProjectLink, since: number): Promise<number>
  /** Calls `listener` after a new post is stored, at least once. */
  onPost(listener: PostListener): void
  /** Removes the posts and responses of a Fediverse account that was deleted. */
  forget(account: Did, actor: string): Promise<void>
  readonly exports: PostExports
}
