/** Authenticated, encrypted, at-least-once messages between accounts. See docs/delivery.md. */

export { compareCards, verifyCard } from './card.ts'
export { createCredentials } from './credentials.ts'
export { responseError } from './failures.ts'
export { type ActorId, defineMessage, defineRequest, type Incoming, isDid, type MessageKind } from './message.ts'
export { Parked } from './parking.ts'
export { verifyDocument, verifyProof } from './proof.ts'
export { inviterIn, readShortInvite, SECRET_BYTES, type ShortInvite, shortLink } from './short-invite.ts'
export { MAX_MAILED_FILE_BYTES } from './stored-answers.ts'
export type { Bridge, Contact, Delivery, Outgoing, Outstanding, SendOptions } from './types.ts'
