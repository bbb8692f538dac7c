/** Chooses how a paired browser reaches its node: plain HTTPS, encrypted requests, or libp2p while HTTPS is unavailable. */
import type { Did } from '../../node-core/contract/ids.ts'
import type { Fetch } from '../client.ts'
import type { PairedDevice } from '../device/key.ts'
import type { StoredValue } from '../stored-value.ts'
import type { PeerLink } from './libp2p-link.ts'

const PROBE_TIMEOUT_MS = 3000
/** How long to wait before probing HTTPS again while on libp2p, and before dialling again after a failure. */
const RETRY_MS = 20_000

type ConnectionSettings = Pick<PairedDevice, 'encrypted' | 'peerFallback' | 'peerAddresses'>
interface ConnectionState {
  readonly device: PairedDevice | undefined
  readonly route: 'https' | 'peer'
}

export interface Connection {
  readonly fetch: Fetch
  /** Use this store for the device, so that every tab follows a change of settings. */
  readonly device: StoredValue<PairedDevice>
  readonly state: ConnectionState
  subscribe(changed: () => void): () => void
  /** Whether requests may bypass `fetch`, for example with XMLHttpRequest or a WebSocket. */
  isPlain(): boolean
  change(settings: ConnectionSettings): Promise<void>
}

export function createConnection(plain: Fetch, store: StoredValue<PairedDevice>): Connection {
  let state: ConnectionState = { device: undefined, route: 'https' }
  const listeners = new Set<() => void>()
  const update = (change: Partial<ConnectionState>) => {
    state = { ...state, ...change }
    for (const listener of listeners) listener()
  }

  let loaded = false
  const tabs = new BroadcastChannel('vivim-device')
  async function load() {
    const device = await store.load()
    loaded = true
    update({ device })
    return device
  }
  async function write(device: PairedDevice | undefined) {
    await (device ? store.save(device) : store.clear())
    update({ device })
    tabs.postMessage(true)
  }
  tabs.onmessage = () => {
    loaded = false
    load().catch(() => {})
  }

  let encrypting: { instance: Did; fetch: Fetch } | undefined
  async function overHttps({ encrypted, instance }: PairedDevice): Promise<Fetch> {
    if (!encrypted) return plain
    const { createEncryptedFetch } = await import('./encrypted-fetch.ts')
    if (encrypting?.instance !== instance) encrypting = { instance, fetch: createEncryptedFetch(plain, instance) }
    return encrypting.fetch
  }

  let link: (PeerLink & { instance: Did }) | undefined
  let dialDue = AbortSignal.abort()
  /** Resolves to the link to use, or to undefined for HTTPS. Reset to choose again. */
  let choice: Promise<PeerLink | undefined> | undefined
  async function choose({ instance, peerAddresses = [] }: PairedDevice): Promise<PeerLink | undefined> {
    if (!navigator.onLine || (await isHttpsUp(plain))) return undefined
    if (link?.instance === instance && link.isOpen()) return link
    if (!dialDue.aborted) return undefined
    try {
      link = { ...(await (await import('./libp2p-link.ts')).dialNode(instance, peerAddresses)), instance }
      return link
    } catch {
      dialDue = AbortSignal.timeout(RETRY_MS)
      return undefined
    }
  }
  let probeDue = AbortSignal.abort()
  function returnToHttpsIfUp(): void {
    if (!probeDue.aborted) return
    probeDue = AbortSignal.timeout(RETRY_MS)
    void isHttpsUp(plain).then((up) => {
      if (up) choice = undefined
    })
  }

  async function withFallback(device: PairedDevice, input: RequestInfo | URL, init: RequestInit | undefined): Promise<Response> {
    if (link && !link.isOpen()) {
      link = undefined
      choice = undefined
    }
    choice ??= choose(device)
    const used = choice
    const peer = await abortable(used, init?.signal)
    const route = peer ? 'peer' : 'https'
    if (route !== state.route) update({ route })
    if (peer) returnToHttpsIfUp()
    const doubt = () => {
      if (choice === used) choice = undefined
    }
    // A dead address may never answer.
    const slow = setTimeout(doubt, PROBE_TIMEOUT_MS)
    try {
      const response = await (peer?.fetch ?? (await overHttps(device)))(input, init)
      if (isProxyError(response)) throw new TypeError(`The proxy answered ${response.status}.`)
      return response
    } catch (error) {
      if (!init?.signal?.aborted) doubt()
      throw error
    } finally {
      clearTimeout(slow)
    }
  }

  return {
    async fetch(input, init) {
      const device = loaded ? state.device : await load()
      // Pairing chooses its own transport, because the node may have changed.
      if (!device || !/^\/api\/v1\/(?!pair\/)/.test(String(input))) return await plain(input, init)
      if (device.peerFallback === false || !device.peerAddresses?.length) {
        if (state.route !== 'https') update({ route: 'https' })
        return await (await overHttps(device))(input, init)
      }
      try {
        return await withFallback(device, input, init)
      } catch (error) {
        // A write may have reached the node, so only reads are repeated.
        if (init?.signal?.aborted || (init?.method ?? 'GET') !== 'GET') throw error
        return await withFallback(device, input, init)
      }
    },
    device: { load, save: write, clear: () => write(undefined) },
    get state() {
      return state
    },
    subscribe(changed) {
      listeners.add(changed)
      return () => listeners.delete(changed)
    },
    isPlain: () => loaded && !state.device?.encrypted && state.route === 'https',
    async change(settings) {
      const device = await store.load()
      if (device) await write({ ...device, ...settings })
    },
  }
}

/** Requests share a dial, so `signal` ends only one caller's wait. The offline cache relies on that timeout. */
const abortable = <T>(work: Promise<T>, signal: AbortSignal | null | undefined): Promise<T> =>
  new Promise((resolve, reject) => {
    signal?.throwIfAborted()
    const stop = () => reject(signal?.reason)
    signal?.addEventListener('abort', stop)
    void work.then(resolve, reject).finally(() => signal?.removeEventListener('abort', stop))
  })

/** The node's own errors are problem documents. A tunnel without its node answers with a page of its own. */
const isProxyError = ({ status, headers }: Response): boolean =>
  (status === 404 || status >= 500) && !headers.get('content-type')?.includes('problem+json')

async function isHttpsUp(fetch: Fetch): Promise<boolean> {
  try {
    const response = await fetch('/healthz', { cache: 'no-store', signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) })
    await response.json()
    return response.ok
  } catch {
    return false
  }
}
