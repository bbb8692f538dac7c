import type { Did } from '../../contract/ids.ts'
import type { Delivery } from '../../network/delivery/index.ts'
import type { PeerHost } from '../../network/p2p/index.ts'
import type { Circles } from '../circles/index.ts'
import type { People } from '../people/index.ts'

export interface InvitesDeps {
  delivery: Pick<Delivery, 'answer' | 'card' | 'isHome' | 'longInvite' | 'mode' | 'publicUrl' | 'request' | 'resolve'>
  people: People
  circles: Pick<Circles, 'inviteAs' | 'roster'>
  /** Error: `not-found` until the circle's invitation has arrived. */
  acceptCircle(account: Did, circle: string): Promise<unknown>
  host: PeerHost
}

export const DAY = 86_400_000
/** How long finished invites stay listed. */
export const KEEP_MS = 30 * DAY
