/**
 * An account's public record: its addresses and encryption keys. A device with `publish` signs its DAG-CBOR without `sig`
 * (purpose `account-record`). Verifiable from the account's DID alone.
 */
import { z } from 'zod'
import { grantSchema, successionSchema } from './events.ts'
import { didPattern } from './ids.ts'

const anyBytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array, 'bytes')
const bytes = (length: number) => anyBytes.refine((value) => value.length === length, `${length} bytes`)
const did = z.string().regex(didPattern)
const millis = z.int().min(0)

export const accountRecordSchema = z.strictObject({
  v: z.literal(1),
  account: did,
  /** Epoch milliseconds. The higher sequence wins; the lower SHA-256 breaks ties. */
  sequence: millis,
  expires: millis,
  /** Display name, if set. */
  name: z.string().min(1).max(200).nullable(),
  handle: z.string().min(1).max(200).nullable(),
  /** Addresses of nodes, and of peers. */
  pds: z.array(z.string().max(2048)).max(20),
  peers: z.array(z.string().max(512)).max(100),
  /** X25519 public keys, each valid for its device's grant period. A null `until` means until revoked. */
  keys: z.array(z.strictObject({ device: did, key: bytes(32), from: millis, until: millis.nullable() })).max(1000),
  /** Location of MLS key packages. */
  packages: z.string().max(2048).nullable(),
  /** The signing device, and its chain of grants up to a root. */
  device: did,
  grants: z.array(grantSchema).min(1).max(100),
  /** After a root rotation: the genesis event, which commits to the first successor, and all successions. */
  roots: z
    .strictObject({ envelope: anyBytes, chunk: anyBytes, successions: z.array(successionSchema).min(1).max(100) })
    .nullable(),
  sig: bytes(64),
})
export type AccountRecord = z.infer<typeof accountRecordSchema>
/** A record's lifetime in milliseconds. It is renewed halfway through. */
export const recordLifetime = 7 * 24 * 3_600_000
/** Maximum record size. */
export const RECORD_BYTES = 256 * 1024
