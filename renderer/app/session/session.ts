/**
 * The browser's session with its node. It starts with a one-time link secret and is renewed by proving possession of a key.
 * A paired browser uses its device key instead. The access token is kept only in memory.
 */
import { type AccessToken, auth } from '../../../node-core/contract/api/auth.ts'
import { ignoreErrors, isVivimError } from '../../../node-core/contract/errors.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import type { Capability, SessionId } from '../../../node-core/contract/method.ts'
import { type Fetch, requestJson, type TokenProvider } from '../../client.ts'
import type { PairedDevice } from '../../device/key.ts'
import type { PairingDeps, PendingPairing } from '../../device/pairing.ts'
import { singleFlight } from '../../single-flight.ts'
import type { StoredValue } from '../../stored-value.ts'
import { unlessAborted } from '../../waiting.ts'
import { makeKey, type StoredSession, signChallenge } from './session-key.ts'

/**
 * `no-session`: none stored. `link-invalid`: link used or expired. `ended`: ended by the node. `left`: user signed out.
 * `left-offline`: so did a device, but its node was not told. `unconfirmed`: a restored node refuses the device.
 * `revoked`: device permanently revoked. `forgotten`: user discarded the key to pair again.
 * `other-node`: a different node responded. `forked`: the key was used in two places and must be replaced.
 */
export type SignOutReason = 'no-session' | 'link-invalid' | 'ended' | 'other-node' | 'forked' | 'unconfirmed' | ErasingReason

/** After these, the browser has no key, and must keep nothing of the account. */
const erasingReasons = ['left', 'left-offline', 'revoked', 'forgotten'] as const
export type ErasingReason = (typeof erasingReasons)[number]
export const isErasing = (why: unknown): why is ErasingReason => erasingReasons.some((one) => one === why)

export type SessionState =
  | { state: 'starting' }
  | { state: 'signed-in' }
  | { state: 'signed-out'; why: SignOutReason }
  /** Pairing by link secret or typed code. */
  | { state: 'pairing'; secret: string | undefined }
  | { state: 'offline' }
  | { state: 'failed'; error: Error }

export interface Session extends TokenProvider {
  readonly currentState: SessionState
  /** The session id, if any. Not a secret. */
  readonly id: SessionId | undefined
  /** Subscribes to state changes and returns an unsubscribe function. */
  subscribe(changed: () => void): () => void
  /** Granted capabilities. */
  readonly may: readonly Capability[]
  /** This browser's device id, once signed in as a device. */
  readonly device: Did | undefined
  /** Dependencies for the pairing screen. */
  readonly pairing: PairingDeps
  /** Signs in with a link or stored credentials, or resumes pairing. Never throws; the result is in `currentState`. */
  start(entry?: UrlSecret): Promise<void>
  /** Opens the pairing screen. */
  pair(secret?: string): void
  /** Call after pairing. Ends any link session and signs in as the device. */
  paired(): Promise<void>
  /** Deletes this browser's device key. */
  forget(): Promise<void>
  /** Signs out every tab and deletes the key, whether or not the node can be told. */
  leave(): Promise<void>
}

/** A sign-in or pairing secret from the URL. */
export type UrlSecret = { link: string } | { pair: string }

export interface SessionDeps {
  fetch: Fetch
  /** Stores the link session. */
  store: StoredValue<StoredSession>
  /** Stores the device credentials, which take precedence over a link session. */
  device: StoredValue<PairedDevice>
  /** Stores a pairing in progress. */
  pending: StoredValue<PendingPairing>
  /** Name shown in the session list. */
  name: string
  /** Reaches the browser's other tabs. */
  tabs?: Pick<BroadcastChannel, 'postMessage' | 'onmessage'>
}

/** A request to a sleeping computer hangs. After this long, other requests no longer wait for it. */
const SIGN_IN_PATIENCE_MS = 3000
/** How long signing out waits for the node. */
const SIGN_OUT_PATIENCE_MS = 5000

export function createSession({ fetch, store, device, pending, name, tabs }: SessionDeps): Session {
  let currentState: SessionState = { state: 'starting' }
  let token: string | undefined
  let id: SessionId | undefined
  /** The link secret, retained until the node responds. */
  let unused: string | undefined
  let may: readonly Capability[] = []
  let own: Did | undefined
  /** From signing out until the next `start`. No answer that is still on its way may sign the tab in again. */
  let hasLeft = false
  let signingIn: Promise<unknown> = Promise.resolve()
  const listeners = new Set<() => void>()
  const become = (next: SessionState) => {
    currentState = next
    for (const listener of listeners) listener()
  }

  /** A failed background request must not close the pairing screen. */
  const end = (why: SignOutReason) => {
    if (currentState.state !== 'pairing') become({ state: 'signed-out', why })
  }
  const dropTokens = () => {
    token = undefined
    refreshToken = undefined
    own = undefined
  }
  /** Call it once the keys are deleted. */
  const endEveryTab = (why: ErasingReason) => {
    dropTokens()
    tabs?.postMessage(why)
    become({ state: 'signed-out', why })
  }
  if (tabs)
    tabs.onmessage = ({ data: why }) => {
      // The node tells a device that has signed out that it is revoked.
      if (!isErasing(why) || (hasLeft && why === 'revoked')) return
      hasLeft = true
      // A tab that was opened with a link of its own has another session.
      if (token && !own) requestJson(fetch, auth['auth.end'], {}, token).catch(() => {})
      dropTokens()
      end(why)
    }

  const exchange = async (secret: string): Promise<void> => {
    const { key, publicKey } = await makeKey()
    const answer = await requestJson(fetch, auth['auth.link'], { secret, publicKey, name })
    token = answer.accessToken
    id = answer.session
    may = answer.capabilities
    await store.save({ session: id, instance: answer.instance, key })
  }

  let refreshToken: string | undefined
  /** Returns undefined if this browser is not paired. */
  const proveDevice = async (signal?: AbortSignal): Promise<boolean | undefined> => {
    const kept = await device.load()
    if (!kept) return undefined
    // Loaded lazily, since only paired browsers need it.
    const { signInDevice } = await import('../../device/sign-in.ts')
    try {
      const answer = await signInDevice(fetch, kept, refreshToken, signal)
      token = answer?.accessToken
      refreshToken = answer?.refreshToken
      may = answer?.capabilities ?? []
      own = answer?.device
      if (!answer && !hasLeft) end('other-node')
      return answer !== undefined
    } catch (error) {
      if (!isVivimError(error, 'device-revoked', 'device-forked', 'device-unconfirmed', 'unauthenticated')) throw error
      if (hasLeft) return false
      // Paired again in the meantime, so the error concerns the old key.
      if ((await device.load())?.did !== kept.did) return await proveDevice(signal)
      token = undefined
      refreshToken = undefined
      // A node restored from backup may not know the device. Delete the key only on explicit revocation.
      if (error.code === 'device-revoked') {
        await device.clear()
        endEveryTab('revoked')
      }
      if (error.code === 'device-unconfirmed') end('unconfirmed')
      if (error.code === 'device-forked') {
        await device.save({ ...kept, forked: true })
        end('forked')
      }
      return false
    }
  }

  const proveSession = async (signal?: AbortSignal): Promise<boolean> => {
    const kept = await store.load()
    if (!kept) return false
    id = kept.session
    try {
      const renewed = await refresh(fetch, kept, signal)
      token = renewed?.accessToken
      may = renewed?.capabilities ?? []
      return renewed !== undefined
    } catch (error) {
      if (!isVivimError(error, 'session-expired', 'unauthenticated')) throw error
      token = undefined
      await store.clear()
      return false
    }
  }

  /** Gets a new token by proof of key. Returns false if the session has ended. */
  const prove = async (signal?: AbortSignal): Promise<boolean> => (await proveDevice(signal)) ?? (await proveSession(signal))
  // Concurrent rejected requests share one renewal.
  const proveOnce = singleFlight(prove)
  const unlessLeft = (isProven: boolean): boolean => {
    if (hasLeft && currentState.state === 'signed-out') dropTokens()
    return isProven && !hasLeft
  }

  /** Returns whether the node has ended this browser's sessions. */
  async function tellNode(isDevice: boolean, signal: AbortSignal): Promise<boolean> {
    if (token && !own)
      await requestJson(fetch, auth['auth.end'], {}, token, signal).catch(ignoreErrors('unauthenticated', 'session-expired'))
    if (!(await proveOnce(signal))) return false
    const method = isDevice
      ? (await import('../../../node-core/contract/api/devices.ts')).devices['devices.sign-out']
      : auth['auth.end']
    await requestJson(fetch, method, {}, token, signal)
    return true
  }

  const start = async (entry?: UrlSecret): Promise<void> => {
    hasLeft = false
    if (entry && 'pair' in entry) return become({ state: 'pairing', secret: entry.pair })
    unused = entry?.link ?? unused
    // Background retries keep the offline screen in place.
    if (currentState.state !== 'offline') become({ state: 'starting' })
    try {
      if (unused === undefined && (await pending.load())) return become({ state: 'pairing', secret: undefined })
      const link = unused === undefined ? 'none' : (await accepted(exchange(unused))) ? 'accepted' : 'refused'
      unused = undefined
      if (unlessLeft(link === 'accepted' || (await prove()))) become({ state: 'signed-in' })
      else if (currentState.state !== 'signed-out')
        become({ state: 'signed-out', why: link === 'refused' ? 'link-invalid' : 'no-session' })
    } catch (error) {
      if (hasLeft) return
      if (isVivimError(error, 'unavailable')) become({ state: 'offline' })
      else become({ state: 'failed', error: error instanceof Error ? error : new Error(String(error)) })
    }
  }

  return {
    get currentState() {
      return currentState
    },
    get id() {
      return id
    },
    get may() {
      return may
    },
    get device() {
      return own
    },
    pairing: { fetch, pending, device },
    start(entry) {
      const started = start(entry)
      signingIn = Promise.race([started, new Promise((resolve) => setTimeout(resolve, SIGN_IN_PATIENCE_MS))])
      return started
    },
    signingIn: () => signingIn,
    pair: (secret) => become({ state: 'pairing', secret }),
    async paired() {
      become({ state: 'starting' })
      try {
        if (await proveSession()) await requestJson(fetch, auth['auth.end'], {}, token)
      } catch {
        // Best effort: the session expires anyway and can be revoked manually.
      }
      await store.clear()
      await start()
    },
    subscribe(changed) {
      listeners.add(changed)
      return () => listeners.delete(changed)
    },
    token: () => token,
    async renew(signal) {
      const renewed = !hasLeft && unlessLeft(await proveOnce(signal))
      if (!renewed && !hasLeft && currentState.state !== 'signed-out') end('ended')
      // The node is reachable again.
      if (renewed && currentState.state === 'offline') become({ state: 'signed-in' })
      return renewed
    },
    async forget() {
      await device.clear()
      await pending.clear()
      endEveryTab('forgotten')
    },
    async leave() {
      hasLeft = true
      // Tell the other tabs first. Otherwise they would sign in again when the node ends their sessions.
      tabs?.postMessage('left')
      const isDevice = (await device.load()) !== undefined
      const signal = AbortSignal.timeout(SIGN_OUT_PATIENCE_MS)
      const isTold = await unlessAborted(tellNode(isDevice, signal), signal).catch(() => false)
      await Promise.all([device.clear(), store.clear(), pending.clear()])
      endEveryTab(isDevice && !isTold ? 'left-offline' : 'left')
    },
  }
}

/** False if the link is used, expired or truncated. An existing session may still be valid. */
async function accepted(exchange: Promise<void>): Promise<boolean> {
  try {
    await exchange
    return true
  } catch (error) {
    if (isVivimError(error, 'link-invalid', 'bad-request')) return false
    throw error
  }
}

/** Returns undefined if a different node responds, since it could be relaying our node's challenge. */
async function refresh(fetch: Fetch, kept: StoredSession, signal?: AbortSignal): Promise<AccessToken | undefined> {
  const { challenge, audience } = await requestJson(
    fetch,
    auth['auth.renew-challenge'],
    { session: kept.session },
    undefined,
    signal,
  )
  if (audience !== kept.instance) return undefined
  const signature = await signChallenge(kept, challenge)
  return await requestJson(fetch, auth['auth.renew'], { session: kept.session, challenge, signature }, undefined, signal)
}
