/** Notifications and refresh hints, raised by the other social features. */
export type { Notifications } from './types.ts'
export { createNotifications } from './notifications.ts'
