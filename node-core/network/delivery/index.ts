/** Authenticated, encrypted, at-least-once messages between accounts. See docs/reference/delivery.md. */

export { MAX_MAILED_FILE_BYTES } from './answers/mailer.ts'
export { requestOrAsk } from './answers/request-or-ask.ts'
export { answerMessage, type EncodedRequest, encodedRequest, encodeRequest, listName, requestNameOf } from './answers/wire.ts'
export type { Computer, OwnNode } from './computer-types.ts'
export { SIGNER_REVOKED, savedCards } from './contacts.ts'
export { createCredentials } from './credentials.ts'
export { claimedSigner } from './cryptography.ts'
export { cardChanged } from './maintenance.ts'
export { remoteError, responseError } from './outbound/failures.ts'
export { isHeldFor, messagesHeldByRestore } from './outbound/restore-hold.ts'
export { computerRecords } from './own-computers.ts'
export { Parked } from './parking.ts'
export type { Paths } from './paths.ts'
export type { Unconfirmed } from './repair-types.ts'
export { RETRY_FOR_MS } from './tables.ts'
export type {
  Batching,
  Bridge,
  Contact,
  Delivery,
  GroupOfEarlier,
  Mailboxes,
  Outgoing,
  Purpose,
  RecipientState,
  SendGate,
  SendOptions,
  SendOptionsFor,
  Subject,
  TransportHost,
} from './types.ts'
export { compareCards, verifyCard } from './wire/card.ts'
export { CLOCK_SKEW_MS, fromCbor, toCbor } from './wire/encoding.ts'
export { MAX_ENVELOPE_BYTES } from './wire/envelope.ts'
export { encodeMark, type Mark, openMark } from './wire/mark.ts'
export {
  type ActorId,
  type Audience,
  control,
  defineMessage,
  defineRequest,
  defineStatement,
  type Incoming,
  isDid,
  type MessageKind,
  type RequestKind,
} from './wire/message.ts'
export {
  keyAt,
  openWithHint,
  type Periods,
  PUBLISHED_PERIODS,
  periodOf,
  periodSecret,
  periodsSchema,
  sealWithHint,
} from './wire/periods.ts'
export { verifyDocument, verifyProof } from './wire/proof.ts'
export { inviterIn, readShortInvite, SECRET_BYTES, type ShortInvite, shortLink } from './wire/short-invite.ts'
export { isOutdated } from './wire/support.ts'
