import type { Deletions } from '../../base/deletions.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Delivery } from '../../network/delivery/index.ts'
import type { Notifications } from '../notifications/index.ts'
import type { Reconcile } from '../reconcile/index.ts'

export interface PeopleDeps {
  context: ContextWith<
    | 'accounts'
    | 'after'
    | 'blobs'
    | 'clock'
    | 'failed'
    | 'host'
    | 'onCommit'
    | 'pubsub'
    | 'random'
    | 'records'
    | 'sharedRows'
    | 'storage'
  >
  delivery: Pick<
    Delivery,
    | 'activate'
    | 'contact'
    | 'extend'
    | 'seemsOffline'
    | 'answer'
    | 'heldBackup'
    | 'http'
    | 'isHome'
    | 'lastHeard'
    | 'on'
    | 'profileUrl'
    | 'request'
    | 'requestLater'
    | 'cancel'
    | 'send'
    | 'sign'
    | 'verify'
  >
  deletions: Deletions
  notifications: Notifications
  reconcile: Reconcile
}
