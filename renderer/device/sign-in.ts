/** Device sign-in: one proof of key, then single-use refresh tokens (docs/reference/protocol.md, Signing in). */
import { encode } from '@ipld/dag-cbor'
import { auth, type DeviceToken } from '../../node-core/contract/api/auth.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import { toBase64url } from '../base64url.ts'
import { type Fetch, requestJson } from '../client.ts'
import { type PairedDevice, sign } from './key.ts'

/**
 * Gets a device token. `last` is the latest refresh token, kept only in memory so tabs never share one. Returns undefined if
 * a different node responds, since it could be relaying our node's challenge.
 * Errors: `device-revoked`, `unauthenticated` (unknown device), `unavailable`.
 */
export async function signInDevice(
  fetch: Fetch,
  device: PairedDevice,
  last?: string,
  signal?: AbortSignal,
): Promise<DeviceToken | undefined> {
  if (last !== undefined) {
    try {
      return await requestJson(fetch, auth['auth.refresh'], { refreshToken: last }, undefined, signal)
    } catch (error) {
      // The session ended, but the device may still be valid. Fall back to its key.
      if (!isVivimError(error, 'session-expired', 'unauthenticated')) throw error
    }
  }
  return await prove(fetch, device, signal)
}

async function prove(fetch: Fetch, device: PairedDevice, signal?: AbortSignal): Promise<DeviceToken | undefined> {
  const { did, account } = device
  const { challenge, audience } = await requestJson(fetch, auth['auth.challenge'], { did: account }, undefined, signal)
  if (audience !== device.instance) return undefined
  const signature = toBase64url(await sign(device, 'challenge', encode([challenge, audience, account])))
  // The node tells its owner if it loses this address.
  const address = auth['auth.session'].input.shape.address.safeParse(globalThis.location?.hostname).data
  const proof = { did: account, device: did, challenge, signature, address }
  return await requestJson(fetch, auth['auth.session'], proof, undefined, signal)
}
