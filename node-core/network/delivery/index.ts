/** Authenticated, encrypted, at-least-once messages between accounts. See docs/delivery.md. */

export { compareCards, verifyCard } from './card.ts'
export { responseError } from './failures.ts'
export { type ActorId, defineMessage, defineRequest, type Incoming, isDid, type MessageKind } from './message.ts'
export { verifyDocument, verifyProof } from './proof.ts'
export type { Bridge, Contact, Delivery, Outgoing } from './types.ts'
