/** The interfaces between sharing and the features above it. */

import type { RecordBatch } from '../../base/records/index.ts'
import type { Share } from '../../contract/api/social/shares.ts'
import type { ConversationId, Did } from '../../contract/ids.ts'
import type { Download } from '../../contract/method.ts'
import type { Card } from '../../contract/social/card.ts'
import type { Action, Decision } from '../../contract/social/policy.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import type { SharePackage } from '../../contract/social/share-package.ts'
import type { ActorId } from '../../network/delivery/index.ts'
import type { PageLanguage } from '../../render/language.ts'
import type { AccountCall } from './content/select.ts'

/** The account's own and received posts, as the feed has stored them. Safe inside a batch. */
export interface StoredPosts {
  /** A post that has not expired. */
  find(account: Did, id: string): Promise<StoredPost | undefined>
  /** A post, even if it has expired. */
  get(account: Did, id: string): Promise<{ post: StoredPost } | undefined>
}

/** Revisions up to `revision` are withdrawn. A higher revision may bring the post back. */
export interface Withdrawal {
  id: string
  author: ActorId
  revision: number
}

/** Apart from those that are given a batch, listeners run outside record batches, at least once, and not in the order of revisions. */
export interface PostEvents {
  /** Calls `listener` with each own post, and with each received one once it is verified and decrypted. */
  onPost(listener: (account: Did, post: StoredPost) => Promise<unknown>): void
  /** Offers a new own post inside the batch that publishes it. Unless `listener` returns true, `onPost` follows. */
  onNewPost(listener: (batch: RecordBatch, account: Did, post: StoredPost) => Promise<boolean>): void
  /** Calls `listener` inside the batch that sends an existing private post to people who did not have it. */
  onNewReaders(listener: (batch: RecordBatch, account: Did, id: string, readers: readonly ActorId[]) => Promise<void>): void
  onWithdrawal(listener: (account: Did, withdrawal: Withdrawal) => Promise<void>): void
  /** Lets `listener` complete an own share as the API returns it. */
  onView(listener: (account: Did, share: Share) => Promise<Share>): void
  /** Calls `listener` at the end of `revokeAll`, while the account is still open. */
  onRevokeAll(listener: (account: Did) => Promise<void>): void
}

/** What decides over an own share's link. */
export interface LinkedShare {
  /** Whether someone with the link may read it now, apart from a view limit. */
  readonly isOpen: boolean
  readonly takesReplies: boolean
  readonly maySave: boolean
  readonly hasViewLimit: boolean
  readonly expires: number | null
  /** Grows with each change of the content. */
  readonly edition: number
  /** Changes when the link is turned off and on again. */
  readonly linkKey: string
  /** Whether its link on the node's own address is closed after a restore. */
  awaitsCheck(): Promise<boolean>
  /** Fails if the share must not get new readers. Errors: `private-conversation`, `not-found` and `saved-copy`. */
  requireShareable(call: AccountCall): Promise<unknown>
  /** Error: `not-found` once revoked. */
  contents(): Promise<SharePackage>
}

/** An own share as a friend on Delta Chat gets it. */
export interface PhoneShare {
  /** Changes with the content. */
  readonly edition: string
  readonly card: Card
  readonly hasStakeholders: boolean
  readonly isPublic: boolean
  /** The page holds pictures of up to `pictureBytes` in all. It only names the other attachments, which are in `files`. */
  page(
    language: PageLanguage,
    pictureBytes: number,
  ): Promise<{ html: string; files: { name: string; mime: string; bytes: Uint8Array }[] }>
}

export interface Sharing extends PostEvents {
  /** Undefined unless the share is live and without a view limit. The caller checks the audience. */
  phoneShare(account: Did, id: string): Promise<PhoneShare | undefined>
  linkedShare(account: Did, id: string, options?: { forOwner: boolean }): Promise<LinkedShare | undefined>
  hasViewLimit(account: Did, id: string): Promise<boolean>
  /** Whether `actor` (undefined: anonymous) may act on one of the account's own shares. Safe inside a batch. */
  authorize(account: Did, id: string, actor: ActorId | undefined, action: Action): Promise<Decision>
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
  /** Revokes every share, and queues the messages. */
  revokeAll(account: Did): Promise<void>
  /** A post's whole content and files, fetched from the author if necessary. */
  open(account: Did, post: StoredPost): Promise<Pick<SharePackage, 'content' | 'files' | 'highlight'>>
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
