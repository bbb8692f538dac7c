/** Circles: membership, roles and epoch keys. */

export { HELD_MARK, type ListSteps } from './catch-up.ts'
export { resolveVivimAccount } from './handlers.ts'
export { signedEpoch } from './messages.ts'
export { createOffers, type Offers, pageThrough } from './offers.ts'
export { circleScope } from './store.ts'
export type { Circles, Roster } from './types.ts'
