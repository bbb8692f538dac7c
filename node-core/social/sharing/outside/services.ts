import type { Api } from '../../../contract/api/index.ts'
import type { Handlers } from '../../../contract/method.ts'
import type { EditingServices } from '../editing/services.ts'

/** What links, invites and files need. */
export interface OutsideServices extends EditingServices {
  invite: Handlers<Api>['delivery.invite']
}
