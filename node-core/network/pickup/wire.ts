/** The polls with which a node that cannot be reached collects envelopes from a contact's host. Pure. */

import type { KeyObject } from 'node:crypto'
import { z } from 'zod'
import { did, time } from '../../contract/api/fields.ts'
import { attempt } from '../../contract/attempt.ts'
import { MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import { isOverlayHost } from '../../contract/tunnel.ts'
import { signFor, verifyFor } from '../../crypto/signing.ts'
import { CLOCK_SKEW_MS, MAX_ENVELOPE_BYTES } from '../delivery/index.ts'

export const PICKUP_PATH = '/.well-known/vivim/pickup'
export const MAX_BODY_BYTES = 2 * MAX_ENVELOPE_BYTES
export const MAX_BATCH = 32
export const MAX_WAIT_MS = 30 * MINUTE
/** While a host holds a poll, it sends a line break this often. By default nginx ends a response that is silent for a minute. */
export const HEARTBEAT_MS = 50_000

const id = z.string().max(32)
/** Without `error`, the inbox has handled the envelope. `reply` is the encrypted answer to a request, in base64. */
const resultSchema = z.object({ id, error: z.string().max(64).optional(), reply: z.string().optional() })
export type Result = z.output<typeof resultSchema>

const pollSchema = z.object({
  /** The collecting node's key, which its accounts' cards name. */
  instance: did,
  /** The host's origin, so that one host cannot use the poll at another. */
  origin: z.string().max(512),
  time,
  nonce: id,
  /** How long the host may hold the poll. With 0, it only reports results. */
  waitMs: z.int().min(0),
  /** The node has started or reconnected, and will not report on earlier envelopes. */
  first: z.boolean(),
  results: z.array(resultSchema).max(MAX_BATCH),
})
export type Poll = z.output<typeof pollSchema>
const signedSchema = z.object({ poll: z.string(), signature: z.string().max(100) })

export const batchSchema = z.object({ items: z.array(z.object({ id, envelope: z.string() })).max(MAX_BATCH) })
export type Item = z.output<typeof batchSchema>['items'][number]

export function signPoll(fields: Poll, key: KeyObject): string {
  const poll = JSON.stringify(fields)
  return JSON.stringify({ poll, signature: signFor('pickup', Buffer.from(poll), key).toBase64() })
}

/** Errors: `bad-request`, `proof-invalid`, `envelope-expired`. */
export function verifyPoll(body: unknown, origins: readonly (string | undefined)[], now: number): Poll {
  const signed = signedSchema.safeParse(body).data
  const poll = signed && attempt(() => pollSchema.parse(JSON.parse(signed.poll)))
  if (!signed || !poll) throw new VivimError('bad-request', 'The body is not a signed poll.')
  const isSigned = attempt(() =>
    verifyFor('pickup', Buffer.from(signed.poll), Buffer.from(signed.signature, 'base64'), poll.instance),
  )
  if (!isSigned || !origins.includes(poll.origin)) throw new VivimError('proof-invalid')
  if (Math.abs(poll.time - now) > CLOCK_SKEW_MS) throw new VivimError('envelope-expired')
  return poll
}

/** An onion or I2P address does not count, because most hosts cannot reach it. */
export const isWebAddress = (url: string | undefined): boolean => url !== undefined && !isOverlayHost(new URL(url).hostname)
