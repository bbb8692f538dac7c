/** One-time invites, and connecting from an invite. */
export type { Invites } from './types.ts'
