/** Notifications and refresh hints, raised by the other social features. */

export { publishRefresh } from './refresh.ts'
export type { Notice, Notifications } from './types.ts'
