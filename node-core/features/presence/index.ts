/** Presence: who is online, shared with chosen circles. See docs/presence.md. */
export { createPresence, type PresenceService } from './presence.ts'
