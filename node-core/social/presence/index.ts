/** Presence: who is online, shared with chosen circles. See docs/reference/presence.md. */
export type { PresenceService } from './presence.ts'
