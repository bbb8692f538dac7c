/** Encrypted direct and group chats. */
export type { ChatSteps } from './catch-up.ts'
