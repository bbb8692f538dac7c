/**
 * Period keys give forward secrecy. A period is 30 days, counted from 1970. A computer has a random X25519 key for each period,
 * and deletes its private half once nothing that was encrypted to it can still arrive. Pure.
 */
import { z } from 'zod'
import { count } from '../../../contract/api/fields.ts'
import { DAY } from '../../../contract/durations.ts'
import { VivimError } from '../../../contract/errors.ts'
import { type HpkePurpose, hpkeOpen, hpkeSeal } from '../../../crypto/hpke.ts'
import type { X25519KeyPair } from '../../../crypto/x25519.ts'
import { anyBytes, bytesOf } from './encoding.ts'

const PERIOD_MS = 30 * DAY
/** The current period and the next six, so that a friend has a key after half a year of silence. */
export const PUBLISHED_PERIODS = 7
/** An envelope is valid for 30 days. The further day allows for clocks that differ. */
const KEPT_AFTER_PERIOD_MS = 31 * DAY
const KEY_BYTES = 32
const MAX_KEYS = 32
const KEY_HINT_BYTES = 8

/** The public keys of consecutive periods, joined. `first` is the number of the first period. */
export const periodsSchema = z.object({
  first: count,
  keys: anyBytes.refine(({ length }) => length > 0 && length % KEY_BYTES === 0 && length <= MAX_KEYS * KEY_BYTES),
})
export type Periods = z.infer<typeof periodsSchema>
/** The private half of a period's key. */
export const periodSecret = z.object({ period: count, privateKey: bytesOf(32) })
export type PeriodSecret = z.infer<typeof periodSecret>

export const periodOf = (time: number): number => Math.floor(time / PERIOD_MS)
export const deletionTimeOf = (period: number): number => (period + 1) * PERIOD_MS + KEPT_AFTER_PERIOD_MS

/** Undefined if the keys have run out. A time before the first period gets the first key, because clocks differ. */
export function keyAt(periods: Periods | undefined, time: number): { period: number; key: Uint8Array } | undefined {
  if (!periods) return undefined
  const period = Math.max(periodOf(time), periods.first)
  const start = (period - periods.first) * KEY_BYTES
  return start < periods.keys.length ? { period, key: periods.keys.subarray(start, start + KEY_BYTES) } : undefined
}

export const samePeriods = (a: Periods | undefined, b: Periods | undefined): boolean =>
  a && b ? a.first === b.first && Buffer.compare(a.keys, b.keys) === 0 : a === b

/** HPKE, prefixed with the start of the public key so that the recipient can pick among its keys. */
export const sealWithHint = async (
  purpose: HpkePurpose,
  place: string,
  plain: Uint8Array,
  key: Uint8Array,
): Promise<Uint8Array> => Buffer.concat([key.subarray(0, KEY_HINT_BYTES), await hpkeSeal(purpose, place, plain, key)])

/** Undefined if none of `keys` is the one used. Error: `envelope-invalid`. */
export async function openWithHint(
  purpose: HpkePurpose,
  place: string,
  sealed: Uint8Array,
  keys: readonly X25519KeyPair[],
): Promise<Uint8Array | undefined> {
  const hint = sealed.subarray(0, KEY_HINT_BYTES)
  const key = keys.find(({ publicKey }) => Buffer.compare(publicKey.subarray(0, KEY_HINT_BYTES), hint) === 0)
  return await (key &&
    hpkeOpen(purpose, place, sealed.subarray(KEY_HINT_BYTES), key.privateKey).catch(() => {
      throw new VivimError('envelope-invalid')
    }))
}
