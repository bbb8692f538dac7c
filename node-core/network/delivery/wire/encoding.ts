/** Bounded parsing of untrusted bytes, and the encoding of message bodies. */

import { hash } from 'node:crypto'
import { decode } from '@ipld/dag-cbor'
import { z } from 'zod'
import { encodable } from '../../../base/records/index.ts'
import { attempt } from '../../../contract/attempt.ts'
import { MINUTE } from '../../../contract/durations.ts'
import { type ErrorCode, VivimError } from '../../../contract/errors.ts'
import { encode } from '../../../log/encoding/dag-cbor.ts'
import { isObject } from '../../../util/is-object.ts'

/** How far another node's clock may differ from ours. */
export const CLOCK_SKEW_MS = 60 * MINUTE
const MAX_JSON_DEPTH = 32

export const anyBytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array)
export const bytesOf = (length: number): z.ZodType<Uint8Array> => anyBytes.refine((value) => value.length === length)
export const toText = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64url')
export const fromText = (text: string): Buffer => Buffer.from(text, 'base64url')
export const sha256 = (data: Uint8Array | string): Buffer => hash('sha256', data, 'buffer')

export const toCbor = (value: unknown): Uint8Array => encode(encodable(value ?? null))

export function fromCbor<T>(schema: z.ZodType<T>, bytes: Uint8Array, code: ErrorCode = 'envelope-invalid'): T {
  try {
    return schema.parse(decode(bytes))
  } catch (cause) {
    throw new VivimError(code, undefined, { cause })
  }
}

/** Error: `too-large`. */
export function encodeBody<T>(schema: z.ZodType<T>, body: T, limit: number): Uint8Array {
  const bytes = toCbor(schema.parse(body))
  if (bytes.length > limit) throw new VivimError('too-large', `A message can hold ${limit / 1024} KiB.`)
  return bytes
}

const utf8 = new TextDecoder('utf-8', { fatal: true })

/** The JSON object in `bytes`, or undefined if they hold anything else or nest too deeply. */
export function parseObject(bytes: Uint8Array): Record<string, unknown> | undefined {
  const value = attempt<unknown>(() => JSON.parse(utf8.decode(bytes)))
  return isObject(value) && isShallow(value, MAX_JSON_DEPTH) ? value : undefined
}

const isShallow = (value: unknown, depth: number): boolean =>
  typeof value !== 'object' || value === null || (depth > 0 && Object.values(value).every((item) => isShallow(item, depth - 1)))
