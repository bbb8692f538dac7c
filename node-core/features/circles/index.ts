/** Circles: membership, roles and epoch keys. */
export type { Circles, Roster } from './types.ts'
