import { DAY } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import type { Delivery } from '../../network/delivery/index.ts'
import type { Mail } from '../../network/mail/index.ts'
import type { PeerHost } from '../../network/p2p/index.ts'
import type { Circles } from '../circles/index.ts'
import type { Notifications } from '../notifications/index.ts'
import type { People } from '../people/index.ts'
import type { Reconcile } from '../reconcile/index.ts'

export interface InvitesDeps {
  delivery: Pick<
    Delivery,
    | 'answer'
    | 'card'
    | 'contact'
    | 'extend'
    | 'failUnconfirmed'
    | 'isHome'
    | 'longInvite'
    | 'mode'
    | 'on'
    | 'profileUrl'
    | 'publicUrl'
    | 'receiveCarried'
    | 'repair'
    | 'request'
    | 'resolve'
    | 'retryNow'
    | 'send'
    | 'sign'
    | 'verify'
  >
  mail: Pick<Mail, 'introduce' | 'isReady' | 'onIntroduction' | 'status'>
  people: People
  notifications: Pick<Notifications, 'notify'>
  circles: Pick<Circles, 'admit' | 'closeLink' | 'openLink' | 'roster' | 'rosters'>
  reconcile: Pick<Reconcile, 'addTopic'>
  /** Error: `not-found` until the circle's invitation has arrived. */
  acceptCircle(account: Did, circle: string): Promise<unknown>
  /** Error: as for `acceptCircle`. */
  declineCircle(account: Did, circle: string): Promise<unknown>
  host: PeerHost
}

/** How long finished invites stay listed, and how long after its expiry an invite can be used to ask. */
export const KEEP_MS = 30 * DAY
