/**
 * Domain-separated signatures. Each covers `"vivim/v1/<purpose>" 0x00` and the canonical bytes, so it cannot be reused for
 * another purpose.
 */
import type { KeyObject } from 'node:crypto'
import type { Did } from '../contract/ids.ts'
import { sign, verify, verifyAsync } from './ed25519.ts'

/** Each kind of signed message has its own purpose. A purpose never changes meaning. */
export const signingPurposes = [
  'event',
  'grant',
  'succession',
  'revocation',
  'challenge',
  'host',
  'pairing',
  'request-key',
  'account-record',
  'contact-card',
  'statement',
  'handshake',
  'pickup',
  'share-file',
  'computer-mail',
  'server-report',
  'home-addresses',
] as const
export type SigningPurpose = (typeof signingPurposes)[number]

/** The 64-byte Ed25519 signature of `bytes` for `purpose`. */
export const signFor = (purpose: SigningPurpose, bytes: Uint8Array, key: KeyObject): Uint8Array<ArrayBuffer> =>
  sign(framed(purpose, bytes), key)

/** True where `signer` signed exactly these bytes for this purpose. */
export const verifyFor = (purpose: SigningPurpose, bytes: Uint8Array, signature: Uint8Array, signer: Did): boolean =>
  verify(framed(purpose, bytes), signature, signer)

/** Like {@link verifyFor}, on the thread pool. */
export const verifyForAsync = (
  purpose: SigningPurpose,
  bytes: Uint8Array,
  signature: Uint8Array,
  signer: Did,
): Promise<boolean> => verifyAsync(framed(purpose, bytes), signature, signer)

const framed = (purpose: SigningPurpose, bytes: Uint8Array): Uint8Array =>
  Buffer.concat([Buffer.from(`vivim/v1/${purpose}\0`), bytes])
