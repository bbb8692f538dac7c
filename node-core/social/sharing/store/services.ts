/** What the stored side of sharing needs. Each later folder adds its own services, and a function picks those that it uses. */
import type { ContextWith } from '../../../base/feature.ts'
import type { Did } from '../../../contract/ids.ts'
import type { PackageRef, StoredPost } from '../../../contract/social/post.ts'
import type { SharePackage } from '../../../contract/social/share-package.ts'
import type { ClosedSources } from '../../../library/projects/index.ts'
import type { Delivery } from '../../../network/delivery/index.ts'
import type { BlobTransfer } from '../../../network/p2p/index.ts'
import type { Circles } from '../../circles/index.ts'
import type { People } from '../../people/index.ts'
import type { Reconcile } from '../../reconcile/index.ts'
import type { IncompleteShares } from './awaited-files.ts'
import type { Additions } from './package-additions.ts'

/** Errors: `package-invalid`, `blob-awaited`, and those of a request to the author. */
export type OpenPackage = (
  account: Did,
  post: { id: string; author: string },
  ref: PackageRef,
  inline?: Uint8Array,
  /** In the background, catching up asks for a missing package. */
  isBackground?: boolean,
) => Promise<SharePackage>

/** The account's own and received posts, as the feed has stored them. Safe inside a batch. */
export interface StoredPosts {
  /** A post that has not expired. */
  find(account: Did, id: string): Promise<StoredPost | undefined>
  /** A post, even if it has expired. */
  get(account: Did, id: string): Promise<{ post: StoredPost } | undefined>
  /** Whether a moderator has removed the post, and the circle's owner can still refuse that. */
  isHidden(account: Did, id: string): Promise<boolean>
}

/** Enough to decide who may read an own share. */
export interface AccessServices {
  context: ContextWith<
    | 'accounts'
    | 'after'
    | 'blobs'
    | 'clock'
    | 'config'
    | 'failed'
    | 'instance'
    | 'onCommit'
    | 'problems'
    | 'random'
    | 'records'
    | 'scheduler'
    | 'sharedRows'
    | 'storage'
  >
  circles: Circles
  people: People
  openPackage: OpenPackage
  closedSources(account: Did, conversations: readonly string[]): Promise<ClosedSources>
}

export interface StoreServices extends AccessServices {
  delivery: Pick<
    Delivery,
    | 'answer'
    | 'cancel'
    | 'card'
    | 'extend'
    | 'compareClock'
    | 'isHome'
    | 'isStillSigned'
    | 'on'
    | 'onCard'
    | 'onContact'
    | 'recipients'
    | 'contact'
    | 'unpark'
    | 'profileUrl'
    | 'publicUrl'
    | 'repair'
    | 'request'
    | 'requestEach'
    | 'hasReplies'
    | 'requestLater'
    | 'resume'
    | 'send'
    | 'sendGate'
    | 'sign'
    | 'verify'
  >
  reconcile: Reconcile
  transfer: BlobTransfer
  posts: StoredPosts
  additions: Additions
  incomplete: IncompleteShares
}
