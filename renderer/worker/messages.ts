/** Messages between the UI and its service worker. */

/** Activates the waiting worker after the user accepts an update. */
export const takeOver = 'take-over'
/** The background sync tag for sending the outbox. */
export const outboxTag = 'outbox'
/** The scope of the registration that receives Web Push. No page is inside it. */
export const pushScope = '/push/'
