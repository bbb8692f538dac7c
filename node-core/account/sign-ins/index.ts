/** Signing in: links, sessions, tokens. */
export { sessionHandlers } from './handlers.ts'
export { createSignIns } from './sign-ins.ts'
export { createSessionStore, type SessionStore } from './store.ts'
export type { NodeKey } from './tokens.ts'
