/** Who is in each circle and group chat, and whether that list is current. See docs/reference/delivery.md. */
export type { Group, Membership, Recovery } from './types.ts'
