import type { Notifications } from '../../notifications/index.ts'
import type { SendingServices } from '../sending/services.ts'

/** The services that receive other people's posts and answers. None of them can read the library. */
export interface ReceivingServices extends SendingServices {
  notifications: Notifications
}
