import type { Did } from '../../../contract/ids.ts'
import type { Invites } from '../../invites/index.ts'
import type { Announcer } from '../store/post-events.ts'
import type { Readers } from '../store/public-fetchers.ts'
import type { StoreServices } from '../store/services.ts'

/** The services that send stored shares. None of them can read the library. */
export interface SendingServices extends StoreServices {
  announce: Announcer
  readers: Readers
  hosting: { isActive(account: Did): Promise<boolean> }
  invites: Pick<Invites, 'accept' | 'create' | 'findFor' | 'onShare' | 'phoneLinkOf' | 'revokeFor' | 'shareOf'>
}
