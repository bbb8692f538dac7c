/** The format of an update, which is what one computer mails to another. docs/reference/protocol.md describes it. Pure. */
import type { KeyObject } from 'node:crypto'
import { promisify } from 'node:util'
import { deflateRaw, inflateRaw } from 'node:zlib'
import { z } from 'zod'
import { blobId, count, did, time } from '../../contract/api/fields.ts'
import { PIECE_BYTES, SYNC_CHANGES, signedEvent } from '../../contract/api/sync.ts'
import { VivimError } from '../../contract/errors.ts'
import { mailAddress } from '../../contract/mail.ts'
import { signFor, verifyFor } from '../../crypto/signing.ts'
import type { X25519KeyPair } from '../../crypto/x25519.ts'
import {
  fromCbor,
  openWithHint,
  PUBLISHED_PERIODS,
  periodSecret,
  periodsSchema,
  sealWithHint,
  toCbor,
} from '../delivery/index.ts'

/** An update with one piece of a file fits one fragment, and a fragment fits one mail. */
const FRAGMENT_BYTES = PIECE_BYTES + 3072
const MAX_FRAGMENTS = 32
export const MAX_WANTED = { parts: 5000, files: 200 } as const

export const bytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array)
/** How far a computer is: its vector clock, and the time of the last change that it has of the other one's shared rows. */
const progress = z.object({ events: z.record(z.string(), count), rows: time })
export type Progress = z.infer<typeof progress>
export const NOTHING: Progress = { events: {}, rows: 0 }

const rowChange = z.object({ kind: z.string(), key: z.string(), time, value: bytes.optional() })
export type RowChange = z.infer<typeof rowChange>
const wanted = z.object({
  parts: z.array(bytes).max(MAX_WANTED.parts),
  files: z.array(z.object({ blob: blobId, from: count })).max(MAX_WANTED.files),
})
export type Wanted = z.infer<typeof wanted>

const summary = z.object({
  /** What the sender holds. This confirms earlier updates. */
  has: progress,
  /** The number of the latest update that it has read. */
  seen: time,
  /** The time of its newest event. Releases up to 0.7.0 leave it out. */
  newest: time.optional(),
  /** The number of chunks and files that it lacks. Releases up to 0.8.0 leave it out. */
  lacks: count.optional(),
  /** Its release. Releases up to 0.9.0 leave it out. */
  version: z.string().max(100).optional(),
  /** It knows of changes that did not arrive. */
  isBehind: z.boolean(),
  wanted,
  /** The mailboxes that it reads. */
  addresses: z.array(mailAddress).max(8),
  wantsReply: z.boolean(),
  isStopping: z.boolean(),
})
export type Summary = z.infer<typeof summary>

const updateSchema = z.object({
  time,
  summary: summary.optional(),
  /** The recipient needs `base` to use this update, and then has `end`. */
  base: progress,
  end: progress,
  events: z.array(signedEvent).max(SYNC_CHANGES).default([]),
  rows: z.array(rowChange).default([]),
  parts: z.array(bytes).default([]),
  pieces: z.array(z.object({ blob: blobId, from: count, size: count, bytes })).default([]),
  signal: bytes.optional(),
  /** The sender's contact card, if it lacks the recipient's period keys. */
  card: bytes.optional(),
  /** The sender's private period keys. Only an update under a period key has them. */
  secrets: z
    .array(periodSecret)
    .max(4 * PUBLISHED_PERIODS)
    .default([]),
})
export type Update = z.output<typeof updateSchema>

const fragmentSchema = z.object({
  account: did,
  from: did,
  to: did,
  /** Rises with each update from one computer to another. */
  number: time,
  index: count.max(MAX_FRAGMENTS - 1),
  count: count.min(1).max(MAX_FRAGMENTS),
  /** The sender's public period keys. Releases up to 0.8.0 send none. */
  periods: periodsSchema.optional().catch(undefined),
  /** The joined fragments are encrypted to a period key of the recipient. */
  sealed: z.boolean().optional(),
  bytes,
})
export type Fragment = z.infer<typeof fragmentSchema>

const placeOf = ({ account, from, to }: Pick<Fragment, 'account' | 'from' | 'to'>): string => `${account} ${from} ${to}`

/** Returns the signed fragments, one for each mail. `periodKey` is the recipient's. */
export async function packUpdate(
  update: Partial<Update> & Pick<Update, 'time' | 'base' | 'end'>,
  header: Pick<Fragment, 'account' | 'from' | 'to' | 'number' | 'periods'>,
  key: KeyObject,
  periodKey?: Uint8Array,
): Promise<Uint8Array[]> {
  // Only imported content is compressed. Events mix keys with text that other people chose, and a relay sees the size.
  const plain = await promisify(deflateRaw)(toCbor(update), {
    level: update.parts?.length && !update.events?.length && !update.rows?.length ? 6 : 0,
  })
  const packed = periodKey ? await sealWithHint('update', placeOf(header), plain, periodKey) : plain
  const length = Math.ceil(packed.length / FRAGMENT_BYTES)
  return Array.from({ length }, (_, index) => {
    const slice = packed.subarray(index * FRAGMENT_BYTES, (index + 1) * FRAGMENT_BYTES)
    const fragment = toCbor({ ...header, index, count: length, bytes: slice, ...(periodKey && { sealed: true }) })
    return Buffer.concat([signFor('computer-mail', fragment, key), fragment])
  })
}

/** The caller checks whether the signer may act for the account. Errors: `envelope-invalid`, `proof-invalid`. */
export function verifyFragment(signed: Uint8Array): Fragment {
  const [signature, encoded] = [signed.subarray(0, 64), signed.subarray(64)]
  const fragment = fromCbor(fragmentSchema, encoded)
  if (!verifyFor('computer-mail', encoded, signature, fragment.from)) throw new VivimError('proof-invalid')
  return fragment
}

/** Undefined if the update is encrypted to none of `keys`. Error: `envelope-invalid`. */
export async function unpackUpdate(
  fragment: Fragment,
  slices: readonly Uint8Array[],
  keys: readonly X25519KeyPair[],
): Promise<Update | undefined> {
  const packed = Buffer.concat(slices)
  const plain = fragment.sealed ? await openWithHint('update', placeOf(fragment), packed, keys) : packed
  const options = { maxOutputLength: (slices.length + 1) * FRAGMENT_BYTES }
  return plain && fromCbor(updateSchema, await promisify(inflateRaw)(plain, options).catch(() => new Uint8Array()))
}

/** The number of events in `all` that `some` lacks. */
export const eventsBeyond = (some: Progress, all: Progress): number =>
  Object.entries(all.events).reduce((sum, [chain, seq]) => sum + Math.max(0, seq - (some.events[chain] ?? 0)), 0)
export const covers = (some: Progress, all: Progress): boolean => some.rows >= all.rows && eventsBeyond(some, all) === 0

export function furthest(a: Progress, b: Progress): Progress {
  const events = { ...a.events }
  for (const [chain, seq] of Object.entries(b.events)) events[chain] = Math.max(seq, events[chain] ?? 0)
  return { events, rows: Math.max(a.rows, b.rows) }
}
