/** Chooses how a paired browser reaches its node: plain HTTPS, encrypted requests, or libp2p while HTTPS is unavailable. */
import type { Did } from '../../node-core/contract/ids.ts'
import type { Fetch } from '../client.ts'
import type { PairedDevice } from '../device/key.ts'
import type { StoredValue } from '../stored-value.ts'
import type { PeerFallback } from './peer-fallback.ts'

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
  const setRoute = (route: ConnectionState['route']) => route === state.route || update({ route })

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

  let fallback: PeerFallback | undefined
  async function withFallback(): Promise<PeerFallback> {
    const { createPeerFallback } = await import('./peer-fallback.ts')
    fallback ??= createPeerFallback(plain, overHttps, setRoute)
    return fallback
  }

  return {
    async fetch(input, init) {
      const device = loaded ? state.device : await load()
      // Pairing chooses its own transport, because the node may have changed.
      if (!device || !/^\/api\/v1\/(?!pair\/)/.test(String(input))) return await plain(input, init)
      if (device.peerFallback !== false && device.peerAddresses?.length) return await (await withFallback())(device, input, init)
      setRoute('https')
      return await (await overHttps(device))(input, init)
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
