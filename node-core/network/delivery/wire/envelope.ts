/** The wire format between VIVIM accounts: a signed activity around a padded, encrypted payload. Pure. */

import { createCipheriv, createDecipheriv } from 'node:crypto'
import { z } from 'zod'
import { did, time } from '../../../contract/api/fields.ts'
import { attempt } from '../../../contract/attempt.ts'
import { DAY } from '../../../contract/durations.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { X25519KeyPair } from '../../../crypto/x25519.ts'
import { isObject } from '../../../util/is-object.ts'
import type { Contact } from '../types.ts'
import type { Card } from './card.ts'
import { anyBytes, bytesOf, CLOCK_SKEW_MS, fromCbor, fromText, sha256, toCbor, toText } from './encoding.ts'
import { markField, seenField } from './mark.ts'
import { keyAt, openWithHint, sealWithHint } from './periods.ts'
import { addProof, type Signer, verifyDocument } from './proof.ts'

export const MAX_ENVELOPE_BYTES = 1 << 20
export const MAX_REQUEST_BYTES = 700 * 1024
export const MAX_ENVELOPE_AGE_MS = 30 * DAY
const ID_PREFIX = 'urn:vivim:envelope:'
const CONTENT_PREFIX = 'encrypted:'
const context = [
  'https://www.w3.org/ns/activitystreams',
  'https://w3id.org/security/data-integrity/v1',
  'https://vivim.social/vocab',
]

const payloadSchema = z.object({
  id: z.string().min(1).max(64),
  type: z.string().max(100),
  time,
  body: anyBytes,
  /** Present in requests: the key that encrypts the reply. */
  replyKey: bytesOf(32).optional(),
  /** The sender keeps the message until it is confirmed, and understands `message-parked`. */
  receipt: z.boolean().optional(),
  /** A mark of the sender's log, and the recipient's marks that the sender has kept. */
  mark: markField,
  seen: seenField,
})
export type Payload = z.infer<typeof payloadSchema>

const activitySchema = z.object({
  type: z.literal('Create'),
  id: z.string().startsWith(ID_PREFIX).max(100),
  actor: did,
  to: z.tuple([did]),
  published: z.iso.datetime(),
  object: z.object({ type: z.literal('AIChatUnit'), content: z.string().startsWith(CONTENT_PREFIX) }),
})

export const isEnvelope = ({ id }: Record<string, unknown>): boolean => typeof id === 'string' && id.startsWith(ID_PREFIX)

/** Size classes are powers of two from 1 KiB to 64 KiB, then multiples of 64 KiB. */
export function pad(bytes: Uint8Array): Buffer {
  const size = bytes.length + 4
  const padded = Buffer.alloc(size > 65_536 ? Math.ceil(size / 65_536) * 65_536 : 2 ** Math.max(10, Math.ceil(Math.log2(size))))
  padded.writeUInt32BE(bytes.length)
  padded.set(bytes, 4)
  return padded
}
export const unpad = (padded: Uint8Array): Uint8Array =>
  padded.length < 4 ? new Uint8Array() : padded.subarray(4, 4 + Buffer.from(padded.subarray(0, 4)).readUInt32BE())

export const packPayload = (payload: Payload): Uint8Array => pad(toCbor(payload))
export const unpackPayload = (bytes: Uint8Array): Payload => fromCbor(payloadSchema, unpad(bytes))

/** Uses the recipient's period key for `keyTime`, or its lasting key if the card has no such key. */
export async function sealEnvelope(
  signer: Signer,
  to: Pick<Contact, 'account' | 'key' | 'periods'>,
  payload: Payload,
  now: number,
  keyTime = now,
): Promise<Uint8Array> {
  const actor = signer.card.account
  const key = keyAt(to.periods, keyTime)?.key ?? to.key
  // Binding both accounts stops a third one from signing this ciphertext as its own.
  const sealed = await sealWithHint('envelope', `${actor} ${to.account}`, packPayload(payload), key)
  const activity = {
    '@context': context,
    'type': 'Create',
    'id': ID_PREFIX + toText(sha256(`${payload.id} ${to.account}`)),
    'actor': actor,
    'to': [to.account],
    'published': new Date(now).toISOString(),
    'object': { type: 'AIChatUnit', content: CONTENT_PREFIX + toText(sealed) },
  }
  return Buffer.from(JSON.stringify(addProof(activity, signer, now)))
}

export interface VerifiedEnvelope {
  readonly sender: Card
  readonly to: Did
  readonly time: number
  /** Errors: `envelope-invalid`, or `not-home` if none of `keys` is the one used. */
  open(keys: readonly X25519KeyPair[]): Promise<Payload>
}

/** The sender and date of an envelope that is authentic by its own date, whatever this node's clock says. */
export function dateOf(json: unknown): { sender: Card; to: Did; time: number } | undefined {
  const time = Date.parse(activitySchema.safeParse(json).data?.published ?? '')
  const verified = attempt(() => verifyEnvelope(json, time))
  return verified && { sender: verified.sender, to: verified.to, time }
}

/** Errors: `envelope-invalid`, `envelope-expired`, `proof-invalid`, `record-expired`. */
export function verifyEnvelope(json: unknown, now: number): VerifiedEnvelope {
  const { data } = activitySchema.safeParse(json)
  if (!data || !isObject(json)) throw new VivimError('envelope-invalid')
  const age = now - Date.parse(data.published)
  if (!(age >= -CLOCK_SKEW_MS && age <= MAX_ENVELOPE_AGE_MS)) throw new VivimError('envelope-expired')
  const sender = verifyDocument(json, now)
  if (sender.account !== data.actor) throw new VivimError('proof-invalid')
  const [to] = data.to
  return {
    sender,
    to,
    time: now - age,
    async open(keys) {
      const sealed = fromText(data.object.content.slice(CONTENT_PREFIX.length))
      const plain = await openWithHint('envelope', `${data.actor} ${to}`, sealed, keys)
      // The sender's card is outdated, a restore has lost the key, or it has not come from another computer yet.
      if (!plain) throw new VivimError('not-home', 'The encryption key is unknown.')
      return unpackPayload(plain)
    },
  }
}

const replySchema = z.union([
  z.object({ body: anyBytes, seen: seenField }),
  z.object({ code: z.string(), detail: z.string().optional() }),
])
export type Reply = z.infer<typeof replySchema>

/** Only the recipient of a request knows its reply key, so the tag also authenticates the reply. */
export function sealReply(key: Uint8Array, nonce: Uint8Array, reply: Reply): Uint8Array {
  const cipher = createCipheriv('aes-256-gcm', key, nonce)
  return Buffer.concat([nonce, cipher.update(pad(toCbor(reply))), cipher.final(), cipher.getAuthTag()])
}

/** Error: `peer-unreachable`. */
export function openReply(key: Uint8Array, sealed: Uint8Array): Reply {
  try {
    const decipher = createDecipheriv('aes-256-gcm', key, sealed.subarray(0, 12), { authTagLength: 16 })
    decipher.setAuthTag(sealed.subarray(-16))
    return fromCbor(replySchema, unpad(Buffer.concat([decipher.update(sealed.subarray(12, -16)), decipher.final()])))
  } catch (cause) {
    throw new VivimError('peer-unreachable', 'The reply could not be decrypted.', { cause })
  }
}
