/** STUN and TURN servers for calls, with credentials in the format of coturn's `use-auth-secret`. */
export { findIceServers, serveTurn } from './turn.ts'
