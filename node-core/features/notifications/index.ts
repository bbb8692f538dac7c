/** Notifications and refresh hints, raised by the other social features. */

export { createNotifications } from './notifications.ts'
export type { Notifications } from './types.ts'
