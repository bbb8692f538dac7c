/** Circles: membership, roles and epoch keys. */

export { resolveVivimAccount } from './handlers.ts'
export { createOffers, type Offers, pageThrough } from './offers.ts'
export { addPhoneMember, phoneCirclesOf, removePhoneMember } from './phone-members.ts'
export { type Removal, type Removals, removalKey } from './removals/removal.ts'
export { circleScope } from './store.ts'
export type { Circles, Roster } from './types.ts'
