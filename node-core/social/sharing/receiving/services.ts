import type { Notifications } from '../../notifications/index.ts'
import type { SendingServices } from '../sending/services.ts'

/** What takes in other people's posts and answers. Nothing here can read the library. */
export interface ReceivingServices extends SendingServices {
  notifications: Notifications
}
