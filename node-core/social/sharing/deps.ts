import type { ContextWith } from '../../base/feature.ts'
import type { Api } from '../../contract/api/index.ts'
import type { FindOutdatedShares } from '../../contract/api/library/imports.ts'
import type { ConversationId, Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import type { PackageRef } from '../../contract/social/post.ts'
import type { SharePackage } from '../../contract/social/share-package.ts'
import type { ClosedSources } from '../../library/projects/index.ts'
import type { ReadNames } from '../../library/redaction/index.ts'
import type { FindSession, WholeConversation } from '../../library/sessions/index.ts'
import type { Delivery } from '../../network/delivery/index.ts'
import type { BlobTransfer } from '../../network/p2p/index.ts'
import type { Tunnel } from '../../network/tunnel/index.ts'
import type { Circles } from '../circles/index.ts'
import type { Invites } from '../invites/index.ts'
import type { Notifications } from '../notifications/index.ts'
import type { People } from '../people/index.ts'
import type { ProjectLinks } from '../projects/index.ts'
import type { Reconcile } from '../reconcile/index.ts'
import type { AccountCall, LibraryReads } from './content/select.ts'
import type { Announcer } from './events.ts'
import type { IncompleteShares } from './incomplete.ts'
import type { Readers } from './readers.ts'
import type { StoredPosts } from './types.ts'
import type { Additions } from './updates/additions.ts'
import type { Unchanged } from './updates/unchanged.ts'

/** Errors: `package-invalid`, `blob-awaited`, and those of a request to the author. */
export type OpenPackage = (
  account: Did,
  post: { id: string; author: string },
  ref: PackageRef,
  inline?: Uint8Array,
  /** In the background, catching up asks for a missing package. */
  isBackground?: boolean,
) => Promise<SharePackage>

export interface SharingServices {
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
    | 'send'
    | 'sendGate'
    | 'sign'
    | 'verify'
  >
  hosting: { isActive(account: Did): Promise<boolean> }
  /** The user's login name, and their names and email addresses outside VIVIM. */
  identityOf(account: Did): Promise<{ login: string | undefined; names: string[] }>
  readNames: ReadNames
  people: People
  notifications: Notifications
  reconcile: Reconcile
  circles: Circles
  transfer: BlobTransfer
  tunnel: Pick<Tunnel, 'links'>
  library: LibraryReads
  onImportReport(find: FindOutdatedShares): void
  /** Repairs the conversations of these items now, if an earlier release stored them and their turn has not come. */
  repairSessions(account: Did, items?: readonly string[]): Promise<void>
  /** Error: `not-found`. */
  conversationOf(call: AccountCall, conversation: ConversationId): Promise<WholeConversation>
  closedSources(account: Did, conversations: readonly string[]): Promise<ClosedSources>
  findSession: FindSession
  projectLinks: ProjectLinks
  posts: StoredPosts
  invites: Pick<Invites, 'accept' | 'create' | 'findFor' | 'onShare' | 'phoneLinkOf' | 'revokeFor' | 'shareOf'>
  invite: Handlers<Api>['delivery.invite']
}

/**
 * Applies another computer's restrictions to a share. After a failure, the share stays held and is listed as a problem. Without
 * `id`, retries the shares that waited for a file.
 */
export type ApplyRestrictions = (account: Did, id?: string) => Promise<void>

/** Shared by the modules of this feature. */
export interface SharingDeps extends SharingServices {
  unchanged: Unchanged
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
  announce: Announcer
  openPackage: OpenPackage
  applyRestrictions: ApplyRestrictions
  readers: Readers
  incomplete: IncompleteShares
  additions: Additions
}
