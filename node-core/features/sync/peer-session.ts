/** Signing in at another node as a device of its account, and staying so (PROTOCOL.md, Signing in). */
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
import { answerOf } from './peer.ts'

export interface PeerIdentity {
  account: Did
  device: Did
  deviceKey: KeyObject
  /** The other node's own DID, as it was when this node was paired with it. */
  instance: Did
  /** This device's first event: a node that does not know the device may let it in by that. */
  first?(): Promise<SignedEvent | undefined>
  /** Told which device the other node is, with a token for it, before anything else is said there. Rejects where that is none to talk to. */
  meets?(host: Did, token: string): Promise<void>
}
/** A token is renewed so long before it ends, in milliseconds. */
const EARLY = 60_000

/** Asks an open method of another node. Errors: its own, `unavailable` for what is no answer of a node. */
export async function askOpen<Output extends z.ZodType>(
  peer: PeerAddress,
  method: Method & { output: Output },
  input: object,
  signal: AbortSignal,
): Promise<z.output<Output>> {
  return answerOf(method.output, await peer.post(addressOf(method).path, JSON.stringify(input), signal))
}

/**
 * Gives the present access token; `refused` names one that does not work any more. Errors: `unauthenticated` where the
 * device has no grant there, `other-node` where it is another node than the one that was paired, the peer's, those of `meets`.
 */
export function peerTokens(peer: PeerAddress, who: PeerIdentity, clock: Clock, signal: AbortSignal) {
  let held: DeviceToken | undefined
  let renewing: Promise<DeviceToken> | undefined

  async function signIn(first?: SignedEvent): Promise<DeviceToken> {
    const { account, device, deviceKey, instance } = who
    const { challenge, audience } = await askOpen(peer, auth['auth.challenge'], { did: account }, signal)
    // a signature for another node would let whoever stands there sign in at this one's
    if (audience !== instance) throw new VivimError('other-node')
    const signed = encode([challenge, audience, account])
    const proof = signFor('challenge', signed, deviceKey)
    const signature = Buffer.from(proof).toString('base64url')
    const shown = { did: account, device, challenge, signature, ...shownAs(first) }
    const { host, ...token } = await askOpen(peer, auth['auth.session'], shown, signal)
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
    // each works once: whatever becomes of the request, it is not sent again
    held = undefined
    if (refreshToken === undefined) return await signInOrIntroduce()
    try {
      return await askOpen(peer, auth['auth.refresh'], { refreshToken }, signal)
    } catch (error) {
      if (!isVivimError(error, 'session-expired', 'unauthenticated')) throw error
      return await signInOrIntroduce()
    }
  }
  return async (refused?: string): Promise<string> => {
    if (held && held.accessToken !== refused && held.expiresAt - EARLY > clock.now()) return held.accessToken
    renewing ??= renew().finally(() => {
      renewing = undefined
    })
    held = await renewing
    return held.accessToken
  }
}

/** An event as JSON carries it. */
function shownAs(first: SignedEvent | undefined) {
  const text = (bytes: Uint8Array): string => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64url')
  return first ? { first: { envelope: text(first.envelope), chunks: first.chunks.map((chunk) => chunk && text(chunk)) } } : {}
}
