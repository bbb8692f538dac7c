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
import { fromCbor, toCbor } from '../delivery/index.ts'

/** An update with one piece of a file fits one fragment, and a fragment fits one mail. */
const FRAGMENT_BYTES = PIECE_BYTES + 3072
const MAX_FRAGMENTS = 32
export const MAX_WANTED = { parts: 5000, files: 200 } as const

export const bytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array)
/** How far a computer is: its vector clock, and the time of the last change that it has of the other one's shared rows. */
const progress = z.object({ events: z.record(z.string(), count), rows: time })
export type Progress = z.infer<typeof progress>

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
  bytes,
})
export type Fragment = z.infer<typeof fragmentSchema>

/** Returns the signed fragments, one for each mail. */
export async function packUpdate(
  update: Partial<Update> & Pick<Update, 'time' | 'base' | 'end'>,
  header: Pick<Fragment, 'account' | 'from' | 'to' | 'number'>,
  key: KeyObject,
): Promise<Uint8Array[]> {
  // Only imported content is compressed. Events mix keys with text that other people chose, and a relay sees the size.
  const packed = await promisify(deflateRaw)(toCbor(update), {
    level: update.parts?.length && !update.events?.length && !update.rows?.length ? 6 : 0,
  })
  const length = Math.ceil(packed.length / FRAGMENT_BYTES)
  return Array.from({ length }, (_, index) => {
    const slice = packed.subarray(index * FRAGMENT_BYTES, (index + 1) * FRAGMENT_BYTES)
    const fragment = toCbor({ ...header, index, count: length, bytes: slice })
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

/** Error: `envelope-invalid`. */
export async function unpackUpdate(slices: readonly Uint8Array[]): Promise<Update> {
  const options = { maxOutputLength: (slices.length + 1) * FRAGMENT_BYTES }
  return fromCbor(updateSchema, await promisify(inflateRaw)(Buffer.concat(slices), options).catch(() => new Uint8Array()))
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
