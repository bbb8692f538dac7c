import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import type { Delivery } from '../../network/delivery/index.ts'
import type { Circles } from '../circles/index.ts'
import type { Feed } from '../feed/index.ts'
import type { Notifications } from '../notifications/index.ts'
import type { People } from '../people/index.ts'
import type { Sharing } from '../sharing/index.ts'

export interface ModerationDeps {
  context: ContextWith<'accounts' | 'clock' | 'host' | 'onCommit' | 'records' | 'scheduler' | 'sharedRows' | 'storage'>
  delivery: Pick<Delivery, 'contact' | 'on' | 'profileUrl' | 'send'>
  circles: Pick<Circles, 'moderatorsOver' | 'parkUntilKnown' | 'removals' | 'removePost' | 'roster'>
  notifications: Notifications
  people: Pick<People, 'person' | 'persons' | 'requireProfile'>
  /** Finds someone other than the account, without the network if they are known. */
  findOther(account: Did, who: string): Promise<string>
  sharing: Pick<Sharing, 'authorize' | 'isOnWeb' | 'open' | 'removeFromWeb'>
  feed: Pick<Feed, 'deleteReply' | 'ownRemovals' | 'publicReply' | 'reply' | 'written'>
  posts: { find(account: Did, id: string): Promise<StoredPost | undefined> }
}
