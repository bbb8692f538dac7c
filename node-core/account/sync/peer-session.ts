/** Signs in to another node as a device and keeps the token fresh (docs/reference/protocol.md, Signing in). */
import type { KeyObject } from 'node:crypto'
import { encode } from '@ipld/dag-cbor'
import type { z } from 'zod'
import { auth, type DeviceToken } from '../../contract/api/auth.ts'
import type { SignedEvent } from '../../contract/api/sync.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { addressOf, type Method } from '../../contract/method.ts'
import { signFor, verifyFor } from '../../crypto/signing.ts'
import type { Clock } from '../../ports/clock.ts'
import type { PeerAddress } from '../../ports/peer-transport.ts'
import { parsePeerResponse } from './peer.ts'

export interface PeerIdentity {
  account: Did
  device: Did
  deviceKey: KeyObject
  /** The peer's node DID, pinned at pairing. */
  instance: Did
  /** This device's first event, which proves its grant to a node that has not seen it. */
  first?(): Promise<SignedEvent | undefined>
  /** Checks the peer's device right after sign-in, before any other request. Rejects if it is not trusted. */
  meets?(host: Did, token: string): Promise<void>
}
/** How long before expiry a token is refreshed, in milliseconds. */
const REFRESH_MARGIN_MS = 60_000

/** Calls an unauthenticated method on a peer. Throws the peer's error, or `unavailable` for an invalid response. */
export async function callPublicMethod<Output extends z.ZodType>(
  peer: PeerAddress,
  method: Method & { output: Output },
  input: object,
  signal: AbortSignal,
): Promise<z.output<Output>> {
  return parsePeerResponse(method.output, await peer.post(addressOf(method).path, JSON.stringify(input), signal))
}

/**
 * Returns a function that provides a valid access token. Pass it a rejected token to force a refresh.
 * Errors: `unauthenticated` (no grant on the peer), `other-node` (not the paired node), and those of the peer and `meets`.
 */
export function peerTokens(peer: PeerAddress, who: PeerIdentity, clock: Clock, signal: AbortSignal) {
  let held: DeviceToken | undefined
  let renewing: Promise<DeviceToken> | undefined

  async function signIn(first?: SignedEvent): Promise<DeviceToken> {
    const { account, device, deviceKey, instance } = who
    const { challenge, audience } = await callPublicMethod(peer, auth['auth.challenge'], { did: account }, signal)
    // Signing for another audience would let the peer replay the signature to sign in there.
    if (audience !== instance) throw new VivimError('other-node')
    const signed = encode([challenge, audience, account])
    const proof = signFor('challenge', signed, deviceKey)
    const signature = Buffer.from(proof).toString('base64url')
    const shown = { did: account, device, challenge, signature, ...encodeFirstEvent(first) }
    const { host, ...token } = await callPublicMethod(peer, auth['auth.session'], shown, signal)
    const proven = Buffer.from(host.signature, 'base64url')
    if (!verifyFor('host', signed, proven, host.device)) throw new VivimError('other-node')
    await who.meets?.(host.device, token.accessToken)
    return token
  }
  async function signInOrIntroduce(): Promise<DeviceToken> {
    try {
      return await signIn()
    } catch (error) {
      const first = isVivimError(error, 'unauthenticated') ? await who.first?.() : undefined
      if (!first) throw error
      return await signIn(first)
    }
  }
  async function renew(): Promise<DeviceToken> {
    const refreshToken = held?.refreshToken
    // Refresh tokens are single-use, so never resend one, even after a failure.
    held = undefined
    if (refreshToken === undefined) return await signInOrIntroduce()
    try {
      return await callPublicMethod(peer, auth['auth.refresh'], { refreshToken }, signal)
    } catch (error) {
      if (!isVivimError(error, 'session-expired', 'unauthenticated')) throw error
      return await signInOrIntroduce()
    }
  }
  return async (refused?: string): Promise<string> => {
    if (held && held.accessToken !== refused && held.expiresAt - REFRESH_MARGIN_MS > clock.now()) return held.accessToken
    renewing ??= renew().finally(() => {
      renewing = undefined
    })
    held = await renewing
    return held.accessToken
  }
}

/** Encodes an event for JSON. */
function encodeFirstEvent(first: SignedEvent | undefined) {
  const text = (bytes: Uint8Array): string => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64url')
  return first ? { first: { envelope: text(first.envelope), chunks: first.chunks.map((chunk) => chunk && text(chunk)) } } : {}
}
