import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import type { Delivery } from '../../network/delivery/index.ts'
import type { HttpClient } from '../../ports/web.ts'
import type { Invites } from '../invites/index.ts'
import type { Notifications } from '../notifications/index.ts'
import type { People } from '../people/index.ts'
import type { Sharing } from '../sharing/index.ts'

export interface LinksDeps {
  context: ContextWith<
    | 'accounts'
    | 'after'
    | 'clock'
    | 'config'
    | 'failed'
    | 'onCommit'
    | 'random'
    | 'records'
    | 'scheduler'
    | 'sharedRows'
    | 'storage'
  >
  /** Has the address guard, and follows the proxy and Tor settings. */
  http: Pick<HttpClient, 'request'> & { close(): void }
  delivery: Pick<Delivery, 'addLastTask' | 'isHome'>
  hosting: { isActive(account: Did): Promise<boolean> }
  invites: Pick<Invites, 'shareOf'>
  notifications: Pick<Notifications, 'notify'>
  people: Pick<People, 'requireProfile'>
  sharing: Pick<Sharing, 'linkedShare' | 'onRevokeAll' | 'onView'>
}
