/** Contact cards: an account's encryption key and addresses, verifiable from its DID alone. Pure. */
import type { KeyObject } from 'node:crypto'
import { deflateRawSync, inflateRawSync } from 'node:zlib'
import { LRUCache } from 'lru-cache'
import { z } from 'zod'
import { authorityOf, chainPermits, isValidAt } from '../../../account/identity/index.ts'
import { accountRecordSchema } from '../../../contract/account-record.ts'
import { did, time } from '../../../contract/api/fields.ts'
import { VivimError } from '../../../contract/errors.ts'
import { type Grant, grantSchema, revocationSchema } from '../../../contract/events.ts'
import type { Did } from '../../../contract/ids.ts'
import { mailAddress } from '../../../contract/mail.ts'
import { signFor, verifyFor } from '../../../crypto/signing.ts'
import { type Authority, cutoffForGrant, rootsOf } from '../../../log/authority.ts'
import { decodeChunk } from '../../../log/encoding/chunk.ts'
import { parseEnvelope, verifyEnvelope } from '../../../log/encoding/envelope.ts'
import type { Contact } from '../types.ts'
import { anyBytes, bytesOf, CLOCK_SKEW_MS, fromCbor, fromText, sha256, toCbor, toText } from './encoding.ts'
import { periodsSchema } from './periods.ts'
import { supportsSchema } from './support.ts'

export const MAX_CARD_BYTES = 32 * 1024
export const cardLimits = { urls: 4, peers: 16, relays: 4, revocations: 8, addressLength: 512 } as const
export const revocationProof = z.object({ envelope: anyBytes, chunk: anyBytes })

const address = z.string().max(cardLimits.addressLength)
const origin = address.refine((text) => /^https?:/.test(text) && URL.parse(text)?.origin === text)
export const mailboxesSchema = z.object({ key: bytesOf(32), addresses: z.array(mailAddress).min(1).max(3) })
// Unknown fields are signed and ignored, so that a later version can add some.
const fieldsSchema = z.object({
  account: did,
  /** When the home node, its key or a lasting address last changed. Outranks `sequence`. */
  term: time,
  sequence: time,
  instance: did,
  /** The lasting key. Senders use it only if `periods` has no key for the date. */
  key: bytesOf(32),
  /** The home node's period keys. Ignored if they are malformed, so that a later version can change them. */
  periods: periodsSchema.optional().catch(undefined),
  prekey: z.object({ key: bytesOf(32), until: time }).optional(),
  /** Only in the card of a long invite link. The cards that relays and the DHT get have none. */
  handle: z.string().max(128).optional(),
  urls: z.array(origin).max(cardLimits.urls),
  peers: z.array(address).max(cardLimits.peers),
  relays: z.array(address).max(cardLimits.relays),
  /** Ignored if it is malformed, so that a later version can change it. */
  mail: mailboxesSchema.optional().catch(undefined),
  supports: supportsSchema,
  device: did,
  grants: z.array(grantSchema).min(1).max(16),
  roots: accountRecordSchema.shape.roots,
  /** The latest `device.revoked` events. */
  revocations: z.array(revocationProof).max(cardLimits.revocations),
})
const signedSchema = z.tuple([anyBytes, bytesOf(64)])
export type CardFields = z.infer<typeof fieldsSchema>

export interface Card extends Contact {
  readonly term: number
  readonly handle?: string | undefined
  readonly grants: readonly Grant[]
  readonly authority: Authority
  /** Proven revocations, each `<signer> <revoked device>`. */
  readonly revoked: readonly string[]
  /** Its date was in the future when this node learned it. It is used only until a card with a plausible date is known. */
  readonly misdated?: boolean | undefined
}

export function signCard(fields: CardFields, device: KeyObject): Uint8Array {
  const payload = toCbor(fields)
  return toCbor([payload, signFor('contact-card', payload, device)])
}

const verified = new LRUCache<string, Card>({ maxSize: 1 << 20, sizeCalculation: ({ bytes }) => bytes.length })

/** Checks everything that does not depend on the time. Error: `record-invalid`. */
export function parseCard(bytes: Uint8Array): Card {
  if (bytes.length > MAX_CARD_BYTES) throw new VivimError('record-invalid', 'The contact card is too large.')
  const digest = toText(sha256(bytes))
  const cached = verified.get(digest)
  if (cached) return cached
  const [payload, signature] = fromCbor(signedSchema, bytes, 'record-invalid')
  const { revocations, ...fields } = fromCbor(fieldsSchema, payload, 'record-invalid')
  if (!verifyFor('contact-card', payload, signature, fields.device))
    throw new VivimError('record-invalid', 'The signature is invalid.')
  const authority = authorityOf(fields)
  if (!chainPermits(fields, authority, 'share')) throw new VivimError('record-invalid', 'The signer is not authorized to share.')
  const revoked = revocations.map((event) => provenRevocation(fields.account, event))
  const card = { ...fields, authority, revoked, bytes: new Uint8Array(bytes) }
  verified.set(digest, card)
  return card
}

/** Like `verifyCard`, for a card whose date may be wrong. */
export function verifyGrants(bytes: Uint8Array, now: number): Card {
  const card = parseCard(bytes)
  if (!card.grants.every((grant) => isValidAt(grant, now))) throw new VivimError('record-expired')
  return card
}
export const isDatedAhead = ({ term, sequence }: Card, now: number): boolean => Math.max(term, sequence) > now + CLOCK_SKEW_MS

/** Errors: `record-invalid`, `record-expired`. */
export function verifyCard(bytes: Uint8Array, now: number): Card {
  const card = verifyGrants(bytes, now)
  // A card from the far future would outrank every later one.
  if (isDatedAhead(card, now)) throw new VivimError('record-expired', 'It is dated in the future. Check the clock.')
  return card
}

/** Returns an entry for `Card.revoked`. Error: `record-invalid`. */
export function provenRevocation(account: Did, { envelope, chunk }: CardFields['revocations'][number]): string {
  try {
    const event = parseEnvelope(envelope)
    const { owner, type, device, chunks } = event.envelope
    if (
      owner !== account ||
      type !== 'device.revoked' ||
      !chunks[0] ||
      !sha256(chunk).equals(chunks[0]) ||
      !verifyEnvelope(event)
    )
      throw new TypeError('not a revocation')
    return `${device} ${revocationSchema.parse(decodeChunk(chunk)).device}`
  } catch (cause) {
    throw new VivimError('record-invalid', 'A revocation is invalid.', { cause })
  }
}

export const rootCount = (card: Card): number => rootsOf(card.authority).length

/** Whether `card` proves that the signer of `other` has lost its authority. As in the log, only ancestors can revoke. */
export function revokes(card: Card, other: Card): boolean {
  const top = other.grants.at(-1)
  // A root key that has been replaced may be in a thief's hands.
  const current = rootCount(card) >= rootCount(other)
  if (current && top && cutoffForGrant(card.authority, top) !== undefined) return true
  const roots = current ? rootsOf(card.authority).map((root) => root.did) : []
  const chain = other.grants.map(({ device }) => device)
  return chain.some((device, at) => [...chain.slice(at + 1), ...roots].some((by) => card.revoked.includes(`${by} ${device}`)))
}

/** Orders two cards of one account. Positive if `a` replaces `b`. */
export const compareCards = (a: Card, b: Card): number =>
  Number(revokes(a, b)) - Number(revokes(b, a)) ||
  rootCount(a) - rootCount(b) ||
  Number(b.misdated ?? false) - Number(a.misdated ?? false) ||
  a.term - b.term ||
  a.sequence - b.sequence ||
  Buffer.compare(a.bytes, b.bytes)

export const INVITE_PREFIX = 'vivim://invite/'
export const inviteLink = (card: Uint8Array): string => INVITE_PREFIX + toText(deflateRawSync(card))

/** Error: `bad-request`. */
export function cardInInvite(link: string): Card {
  try {
    return parseCard(inflateRawSync(fromText(link.slice(INVITE_PREFIX.length)), { maxOutputLength: MAX_CARD_BYTES }))
  } catch (cause) {
    throw new VivimError('bad-request', 'The invite link is incomplete or damaged. Copy the whole link.', { cause })
  }
}
