/** The client side of pairing with another node (docs/reference/protocol.md, Signing in). */
import type { KeyObject } from 'node:crypto'
import { encode } from '@ipld/dag-cbor'
import { pairings } from '../../../contract/api/pairings.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Grant } from '../../../contract/events.ts'
import type { Did } from '../../../contract/ids.ts'
import { hpkeOpen } from '../../../crypto/hpke.ts'
import { signFor } from '../../../crypto/signing.ts'
import { x25519Of } from '../../../crypto/x25519.ts'
import type { RandomBytes } from '../../../ports/clock.ts'
import type { PeerAddress } from '../../../ports/peer-transport.ts'
import { backupKeyBytes } from '../../devices/index.ts'
import { callPublicMethod } from '../peer-session.ts'

export interface NewDevice {
  readonly device: Did
  readonly deviceKey: KeyObject
  /** Its X25519 public key, 32 bytes. */
  readonly encryption: Uint8Array
  readonly name: string
  readonly kind: Grant['kind']
  /** The device's existing grant, if any. */
  readonly grant?: Grant | undefined
}
export interface Claimed {
  readonly ticket: string
  readonly account: Did
  /** The other node's own DID. */
  readonly instance: Did
  /** Milliseconds since 1970. */
  readonly expiresAt: number
}
/** Polling interval while waiting for confirmation, in milliseconds. */
const POLL_MS = 1000

/** Claims a pairing with its secret or code. Errors: `device-forked`, `device-revoked`, `pairing-invalid`, peer errors. */
export async function claimPairing(
  peer: PeerAddress,
  secret: string,
  { device, deviceKey, encryption, name, kind, grant }: NewDevice,
  signal: AbortSignal,
): Promise<Claimed> {
  const key = textOf(encryption)
  const signature = signFor('pairing', encode([secret, device, key, name, kind]), deviceKey)
  const claim = { secret, device, encryption: key, name, kind, signature: textOf(signature) }
  const known = grant ? { grant: textOf(encode(grant)) } : {}
  return await callPublicMethod(peer, pairings['pairings.claim'], { ...claim, ...known }, signal)
}

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64url')

/** Waits for the user to confirm and returns the DAG-CBOR grant. Errors: `pairing-invalid` (expired), `forbidden` (rejected). */
export async function awaitConfirmation(
  peer: PeerAddress,
  { ticket }: Claimed,
  wait: (milliseconds: number, signal: AbortSignal) => Promise<void>,
  signal: AbortSignal,
): Promise<Uint8Array> {
  for (;;) {
    signal.throwIfAborted()
    const { state, grant } = await callPublicMethod(peer, pairings['pairings.progress'], { ticket }, signal)
    if (state === 'refused') throw new VivimError('forbidden', 'Pairing was rejected on the other node.')
    if (state === 'confirmed' && grant !== undefined) return Uint8Array.from(Buffer.from(grant, 'base64url'))
    await wait(POLL_MS, signal)
  }
}

/**
 * Fetches the key of the backups for a confirmed restore. It travels under a key that exists only during this call, so nothing that
 * this node stores can open a recorded answer. Errors: `pairing-invalid`, peer errors.
 */
export async function fetchBackupKey(
  peer: PeerAddress,
  { ticket }: Claimed,
  { deviceKey, random }: { deviceKey: KeyObject; random: RandomBytes },
  signal: AbortSignal,
): Promise<Uint8Array> {
  const { privateKey, publicKey } = x25519Of(random(32))
  const key = textOf(publicKey)
  const signature = textOf(signFor('pairing', backupKeyBytes(ticket, key), deviceKey))
  const { sealed } = await callPublicMethod(peer, pairings['pairings.backup-key'], { ticket, key, signature }, signal)
  return await hpkeOpen('pairing', ticket, Buffer.from(sealed, 'base64url'), privateKey)
}
