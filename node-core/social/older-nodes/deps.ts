import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import type { Delivery } from '../../network/delivery/index.ts'
import type { ListSteps } from '../circles/index.ts'
import type { Membership } from '../membership/index.ts'
import type { ChatSteps } from '../messages/index.ts'
import type { RelationSteps } from '../people/index.ts'
import type { Reconcile } from '../reconcile/index.ts'

export interface OlderNodesDeps {
  context: ContextWith<'clock' | 'records' | 'scheduler'>
  delivery: Pick<Delivery, 'answer' | 'contact' | 'extend' | 'on' | 'onContact' | 'repair' | 'request' | 'send'>
  membership: Membership
  reconcile: Reconcile
  relations: RelationSteps
  lists: ListSteps
  chats: ChatSteps
  isOlder(account: Did, who: string): Promise<boolean>
}

/** Fetches what the peer's marks for one topic show to be missing here. */
export type Fetch = (account: Did, peer: Did, theirs: ReadonlyMap<string, string>, signal: AbortSignal) => Promise<void>
