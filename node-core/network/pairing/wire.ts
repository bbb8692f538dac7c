/** The requests and answers of a pairing by mail. docs/reference/protocol.md describes them. Pure. */
import { decode, encode } from '@ipld/dag-cbor'
import { z } from 'zod'
import { auth } from '../../contract/api/auth.ts'
import { pairings } from '../../contract/api/pairings.ts'
import { sync } from '../../contract/api/sync.ts'
import { attempt } from '../../contract/attempt.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import { MAX_NAMED_RELAYS, mailAddress, mailRelay } from '../../contract/mail.ts'
import { addressOf } from '../../contract/method.ts'
import { hpkeOpen, hpkeSeal } from '../../crypto/hpke.ts'

export const bytesOf = (length?: number) =>
  z.custom<Uint8Array<ArrayBuffer>>((value) => value instanceof Uint8Array && (length ?? value.length) === value.length)

/** The only routes that mail can reach. `withdraw` is not part of the API. */
export const paths = {
  claim: addressOf(pairings['pairings.claim']).path,
  progress: addressOf(pairings['pairings.progress']).path,
  backupKey: addressOf(pairings['pairings.backup-key']).path,
  withdraw: 'withdraw',
  challenge: addressOf(auth['auth.challenge']).path,
  session: addressOf(auth['auth.session']).path,
  refresh: addressOf(auth['auth.refresh']).path,
  account: '/api/v1/account',
  exchange: addressOf(sync['sync.exchange']).path,
  heads: addressOf(sync['sync.heads']).path,
  fill: addressOf(sync['sync.fill']).path,
} as const

/** The most that a request or one piece of an answer holds. It fits in one mail. */
export const PIECE_BYTES = 1_000_000
export const MAX_PIECES = 64
/** How long the first computer delays its answer to `progress` while the user has not decided, which saves mails. */
export const HOLD_MS = 40_000

const requestSchema = z.object({
  /** Random, and seen only by the two computers, so an answer that repeats it is authentic. */
  id: z.string().length(32),
  secret: z.string().length(43),
  replyTo: z.object({ key: bytesOf(32), addresses: z.array(mailAddress).length(1) }),
  /** The sender has no copy of the account yet. */
  isNew: z.boolean(),
  path: z.string().max(500),
  /** With a token the body is CBOR, and without one it is JSON. */
  token: z.string().max(4096).nullable(),
  body: bytesOf().nullable(),
})
export type Request = z.output<typeof requestSchema>

const detailsSchema = z.object({
  /** Where the first computer is reached afterwards. */
  url: z.string().max(8000),
  /** The relays that its user chose, if any. */
  relays: z.array(mailRelay).max(MAX_NAMED_RELAYS),
  /** Null if it makes no direct connections. */
  direct: z.object({ ipfs: z.boolean(), publicStun: z.boolean(), portMapping: z.boolean() }).nullable(),
})
/** How the first computer is connected. */
export type Details = z.output<typeof detailsSchema>

const pieceSchema = z
  .object({
    id: z.string(),
    status: z.int(),
    index: z.int().min(0),
    count: z.int().max(MAX_PIECES),
    bytes: bytesOf(),
    details: detailsSchema.optional(),
  })
  .refine(({ index, count }) => index < count)
export interface Answer {
  readonly status: number
  readonly body: Uint8Array
  readonly details?: Details
}

/** Tells these requests from other introductions. */
const PREFIX = Buffer.from('vivim/v1/pair\0')

export const sealRequest = async (request: Request, key: Uint8Array): Promise<Uint8Array> =>
  Buffer.concat([PREFIX, await hpkeSeal('pairing', '', encode(request), key)])

/** Undefined for anything but a valid request to this key. */
export async function openRequest(bytes: Uint8Array, privateKey: Uint8Array): Promise<Request | undefined> {
  if (!PREFIX.equals(bytes.subarray(0, PREFIX.length))) return undefined
  const plain = await hpkeOpen('pairing', '', bytes.subarray(PREFIX.length), privateKey).catch(ignoreErrors('seal-broken'))
  return plain && requestSchema.safeParse(attempt(() => decode(plain))).data
}

export function splitAnswer(id: string, { body, ...head }: Answer): Uint8Array[] {
  const count = Math.max(1, Math.ceil(body.length / PIECE_BYTES))
  return Array.from({ length: count }, (_, index) =>
    encode({ ...head, id, index, count, bytes: body.subarray(index * PIECE_BYTES, (index + 1) * PIECE_BYTES) }),
  )
}

export const parsePiece = (bytes: Uint8Array): z.output<typeof pieceSchema> | undefined =>
  pieceSchema.safeParse(attempt(() => decode(bytes))).data
