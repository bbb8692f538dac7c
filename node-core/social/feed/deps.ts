import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import type { Library } from '../../library/conversations/index.ts'
import type { Delivery } from '../../network/delivery/index.ts'
import type { Circles } from '../circles/index.ts'
import type { Notifications } from '../notifications/index.ts'
import type { People } from '../people/index.ts'
import type { Reconcile } from '../reconcile/index.ts'
import type { Sharing } from '../sharing/index.ts'
import type { Responses } from './responses.ts'
import type { Timeline } from './timeline.ts'

export interface FeedServices {
  delivery: Pick<
    Delivery,
    | 'answer'
    | 'canSign'
    | 'cancel'
    | 'contact'
    | 'isHome'
    | 'isStillSigned'
    | 'learn'
    | 'on'
    | 'profileUrl'
    | 'recipients'
    | 'request'
    | 'seemsOffline'
    | 'send'
    | 'sendGate'
    | 'sign'
    | 'verify'
  >
  notifications: Notifications
  reconcile: Reconcile
  people: People
  circles: Pick<Circles, 'awaitedPosts' | 'changePins' | 'onChange' | 'pins' | 'removals' | 'roster'>
  sharing: Sharing
  library: Library
  timeline: Timeline
  fediverse: {
    post(account: Did, url: string): Promise<StoredPost>
    outbox(account: Did, actor: string, limit: number): Promise<{ posts: StoredPost[]; skipped: number }>
    outboxIds(account: Did, origin: string, author: Did, limit: number): Promise<string[]>
  }
}
export interface FeedDeps extends FeedServices {
  context: ContextWith<
    | 'accounts'
    | 'after'
    | 'blobs'
    | 'clock'
    | 'failed'
    | 'onCommit'
    | 'problems'
    | 'random'
    | 'records'
    | 'scheduler'
    | 'sharedRows'
    | 'storage'
  >
  responses: Responses
  /** Runs changes to one post and its responses one at a time. Not reentrant. */
  withPost<T>(account: string, post: string, task: () => Promise<T>): Promise<T>
}
