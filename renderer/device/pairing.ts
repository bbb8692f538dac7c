/**
 * The new device's side of pairing (contract/api/pairings.ts): generate keys, claim, show the fingerprint and wait. Progress
 * is stored so a closed or suspended tab can resume.
 */
import { encode } from '@ipld/dag-cbor'
import { pairings } from '../../node-core/contract/api/pairings.ts'
import { isVivimError, VivimError } from '../../node-core/contract/errors.ts'
import type { Did } from '../../node-core/contract/ids.ts'
import { toBase64url } from '../base64url.ts'
import { type Fetch, requestJson } from '../client.ts'
import type { StoredValue } from '../stored-value.ts'
import { pause } from '../waiting.ts'
import { type DeviceKeys, type PairedDevice, sign } from './key.ts'
import { signInDevice } from './sign-in.ts'

/** A pairing that this browser began. */
export interface PendingPairing {
  readonly keys: DeviceKeys
  readonly name: string
  readonly kind: 'phone' | 'browser'
  /** The link's secret, or the code. */
  readonly secret: string
  /**
   * The node to encrypt requests to. A proxy could have supplied this DID, so the claim's signature covers it, and any other
   * node rejects the claim.
   */
  readonly encryptTo?: Did
  /** The node's response to the claim. */
  readonly claimed?: { readonly ticket: string; readonly account: Did; readonly instance: Did }
}

export interface PairingDeps {
  readonly fetch: Fetch
  readonly pending: StoredValue<PendingPairing>
  readonly device: StoredValue<PairedDevice>
}

/** Polling interval in milliseconds. */
const pollIntervalMs = 1500

/** The node that offers encrypted requests at this address, if any. */
export async function offeredInstance(fetch: Fetch): Promise<Did | undefined> {
  try {
    return (await (await import('../connection/encrypted-fetch.ts')).fetchRequestKey(fetch)).instance
  } catch {
    return undefined
  }
}

const transportOf = async (fetch: Fetch, { encryptTo }: PendingPairing): Promise<Fetch> =>
  encryptTo ? (await import('../connection/encrypted-fetch.ts')).createEncryptedFetch(fetch, encryptTo) : fetch

/**
 * Claims the pairing. Idempotent per device.
 * Errors: `pairing-invalid` (clears the pending pairing), `other-account`, `device-forked` (marks the stored key),
 * `unavailable` (retryable).
 */
export async function claim({ fetch, pending, device: known }: PairingDeps, asked: PendingPairing): Promise<PendingPairing> {
  const { keys, name, kind, secret, encryptTo } = asked
  const { did: device, encryption } = keys
  await pending.save(asked)
  const signed = encode([secret, device, encryption, name, kind, ...(encryptTo ? [encryptTo] : [])])
  const signature = toBase64url(await sign(keys, 'pairing', signed))
  try {
    const input = { secret, device, encryption, name, kind, signature, instance: encryptTo }
    const answer = await requestJson(await transportOf(fetch, asked), pairings['pairings.claim'], input)
    const { ticket, account, instance } = answer
    if (encryptTo && instance !== encryptTo) throw new VivimError('pairing-invalid')
    const before = await known.load()
    if (before && before.account !== account) throw new VivimError('other-account', 'This browser is a device of that one.')
    const claimed = { ...asked, claimed: { ticket, account, instance } }
    await pending.save(claimed)
    return claimed
  } catch (error) {
    if (!isVivimError(error, 'unavailable')) await pending.clear()
    if (isVivimError(error, 'device-forked')) {
      const before = await known.load()
      if (before?.did === device) await known.save({ ...before, forked: true })
    }
    throw error
  }
}

/**
 * Polls until the pairing is confirmed or refused, and stores the device if confirmed. `onReachable` reports reachability.
 * Errors: `pairing-invalid` if it has ended; the signal's reason.
 */
export async function awaitConfirmation(
  parts: PairingDeps,
  asked: PendingPairing & Required<Pick<PendingPairing, 'claimed'>>,
  onReachable: (answers: boolean) => void,
  signal: AbortSignal,
): Promise<'confirmed' | 'refused'> {
  const { pending, device } = parts
  const fetch = await transportOf(parts.fetch, asked)
  const { keys, name, claimed } = asked
  const { ticket, account, instance } = claimed
  const admit = async (grant: string | undefined): Promise<'confirmed'> => {
    await device.save({ ...keys, name, account, instance, grant, encrypted: asked.encryptTo !== undefined })
    await pending.clear()
    return 'confirmed'
  }
  for (;;) {
    try {
      const { state, grant } = await requestJson(fetch, pairings['pairings.progress'], { ticket }, undefined, signal)
      onReachable(true)
      if (state === 'confirmed') return await admit(grant)
      if (state === 'refused') {
        await pending.clear()
        return 'refused'
      }
    } catch (error) {
      if (isVivimError(error, 'pairing-invalid')) {
        // Either expired or confirmed while the tab was suspended. Try signing in to find out.
        if (await isAuthorized(fetch, { ...keys, name, account, instance, grant: undefined }, signal))
          return await admit(undefined)
        await pending.clear()
        throw error
      }
      if (!isVivimError(error, 'unavailable')) throw error
      onReachable(false)
    }
    await pause(pollIntervalMs, signal)
    signal.throwIfAborted()
  }
}

async function isAuthorized(fetch: Fetch, device: PairedDevice, signal: AbortSignal): Promise<boolean> {
  try {
    return (await signInDevice(fetch, device, undefined, signal)) !== undefined
  } catch (error) {
    if (error instanceof VivimError && !error.retryable) return false
    throw error
  }
}
