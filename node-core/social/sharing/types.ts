/** The interfaces between sharing and the features above it. */

import type { RestoredShares } from '../../contract/api/social/restored-links.ts'
import type { ConversationId, Did } from '../../contract/ids.ts'
import type { Download } from '../../contract/method.ts'
import type { Action, Decision } from '../../contract/social/policy.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import type { ActorId } from '../../network/delivery/index.ts'
import type { AccountCall } from './content/select.ts'
import type { LinkedShare } from './outside/link-state.ts'
import type { PhoneShare } from './outside/phone-page.ts'
import type { PostReader } from './receiving/open-post.ts'
import type { PostEvents } from './store/post-events.ts'

export interface Sharing extends PostEvents, Pick<PostReader, 'open'> {
  /** Undefined unless the share is live and without a view limit. The caller checks the audience. */
  phoneShare(account: Did, id: string): Promise<PhoneShare | undefined>
  linkedShare(account: Did, id: string, options?: { forOwner: boolean }): Promise<LinkedShare | undefined>
  hasViewLimit(account: Did, id: string): Promise<boolean>
  /** Whether `actor` (undefined: anonymous) may act on one of the account's own shares. Safe inside a batch. */
  authorize(account: Did, id: string, actor: ActorId | undefined, action: Action): Promise<Decision>
  restoredShares(account: Did): Promise<RestoredShares>
  /** When the restored backup was made, until the user has confirmed what it brought back. With `share`: only while that is held. */
  heldBackup(account: Did, share?: string): Promise<number | undefined>
  /** Error: `unavailable` if `who` would be a new reader of an own share that a restore brought back. */
  requireNotHeld(account: Did, id: string, who: ActorId): Promise<void>
  /** The people who were sent an own share and may still view it. Safe inside a batch. */
  recipients(account: Did, id: string): Promise<ActorId[]>
  /** The circle through which each recipient gets an own share. Safe inside a batch. */
  groupsOf(account: Did, id: string): Promise<(who: ActorId) => string | null>
  /** Whether `who` is a member of a circle that an own share is for, even if they may not view the share. */
  isCircleMember(account: Did, id: string, who: ActorId): Promise<boolean>
  /** Whether the send gate lets `who` fetch the replies to an own share now. */
  passesGate(account: Did, id: string, who: ActorId): Promise<boolean>
  /** The other members who can read a post that someone else shared with a whole circle. Empty for any other post. */
  fellowReaders(account: Did, post: StoredPost): Promise<Map<ActorId, { mayReply: boolean }>>
  /** The former members of the post's circle. */
  formerReaders(account: Did, post: StoredPost): Promise<ActorId[]>
  /** Notes that someone has a public share without being sent it, so that its edits and its withdrawal reach them. */
  addReader(account: Did, id: string, reader: ActorId): Promise<void>
  /** For a message about an unknown post. Throws `Parked` if the post may itself be parked until someone has joined a circle. */
  parkWhileJoining(account: Did, author: ActorId, wasParked?: boolean): Promise<void>
  /** Those whom `addReader` noted. */
  readersOf(account: Did, id: string): Promise<ActorId[]>
  /** Whether an own share is public or has a link, and is neither a draft nor revoked. */
  isOnWeb(account: Did, id: string): Promise<boolean>
  removeFromWeb(account: Did, id: string): Promise<void>
  /** Call before a conversation is deleted, so that its copies stay within the audience of the post that it was saved from. */
  keepSavedAudiences(call: AccountCall, conversation: ConversationId): Promise<void>
  /** The circles in an own share's audience. Safe inside a batch. */
  circlesOf(account: Did, id: string): Promise<string[]>
  /** For a post whose removal from a circle is confirmed. Withdraws an own one from that circle, and erases a received one. */
  applyRemoval(account: Did, post: StoredPost): Promise<void>
  /** Revokes every share, and queues the messages. */
  revokeAll(account: Did): Promise<void>
  /** Downloads the package of a stored private post in the background, and keeps it. */
  keepPackage(account: Did, post: StoredPost): void
  /** Lets the package of a received post be swept. */
  releasePackage(account: Did, id: string): Promise<void>
  /** Asks a VIVIM author for a post that the account may view. Error: `not-found`. */
  fetchPost(account: Did, author: Did, id: string): Promise<StoredPost>
  /** Active public shares, newest first, with excerpts of at most 20 KB. */
  publicPosts(
    account: Did,
    page: { cursor?: string | undefined; limit?: number | undefined },
  ): Promise<{ items: StoredPost[]; next: string | null; total: number }>
  /** An active public share with its excerpt. `open` returns the rest. */
  publicPost(account: Did, id: string): Promise<StoredPost | undefined>
  /** An attachment of an active public share, with a media type that is safe to serve. */
  publicFile(account: Did, id: string, index: number): Promise<Download | undefined>
}
