/** One-time invites, and connecting from an invite. */
export type { Invites, PhoneLinks } from './types.ts'
