import type { Api } from '../../../contract/api/index.ts'
import type { Handlers } from '../../../contract/method.ts'
import type { EditingServices } from '../editing/services.ts'

/** The services for links, invites and files. */
export interface OutsideServices extends EditingServices {
  invite: Handlers<Api>['delivery.invite']
}
