/** Notifications and refresh hints, raised by the other social features. */

export { publishRefresh } from './refresh.ts'
export type { Notifications } from './types.ts'
