/**
 * Offline support. Paired browsers cache conversations and sign their own changes. Other browsers cache nothing and never
 * load that code.
 */
import type { Did } from '../../node-core/contract/ids.ts'
import type { Client } from '../client.ts'
import type { PairedDevice } from '../device/key.ts'
import type { StoredValue } from '../stored-value.ts'
import type { Layer, LayerDeps } from './layer.ts'
import type { RejectedChange } from './outbox.ts'
import type { CacheStats } from './stats.ts'

export interface OfflineState {
  /** `off`: no cache. `opening`: the cache is loading. */
  readonly state: 'off' | 'opening' | 'on'
  readonly figures: CacheStats | undefined
  /** Incremented when displayed data may have changed. */
  readonly version: number
  /** Changes that were unsent when this device was revoked. Kept only in memory. */
  readonly lost: readonly { readonly text: string }[]
}

export interface Offline {
  /** The API client with offline fallback. */
  readonly client: Client
  readonly currentState: OfflineState
  subscribe(changed: () => void): () => void
  /** Opens the cache if this browser is paired. Idempotent. `as` is the current device id. */
  open(as?: Did): Promise<void>
  /** Deletes the cache and service worker. `lost` shows unsent changes one last time. */
  remove(lost: boolean): Promise<void>
  readonly layer: () => Promise<Layer | undefined>
}
export type { CacheStats, RejectedChange }

export interface OfflineDeps {
  readonly base: Client
  readonly device: StoredValue<PairedDevice>
  /** Whether the user has enabled offline storage. */
  readonly wanted: () => boolean
  readonly load: (device: PairedDevice, onStats: LayerDeps['onStats']) => Promise<Layer>
  /** Registers and removes the service worker. */
  readonly install: { begin(): Promise<void>; end(): Promise<void> }
  /** Deletes the cache. */
  readonly erase: () => Promise<void>
}

/** Milliseconds that requests wait for the cache to open. A page that the browser has suspended can keep its database locked. */
const openingPatienceMs = 10_000

export function createOffline({ base, device, wanted, load, install, erase }: OfflineDeps): Offline {
  let currentState: OfflineState = { state: 'off', figures: undefined, version: 0, lost: [] }
  let layer: Promise<Layer | undefined> = Promise.resolve(undefined)
  /** The layer, or nothing while it takes too long to open. */
  let usable = layer
  const listeners = new Set<() => void>()
  const become = (next: Partial<OfflineState>) => {
    currentState = { ...currentState, ...next }
    for (const listener of listeners) listener()
  }
  const onStats: LayerDeps['onStats'] = (figures, content) => {
    const moved = content || (figures?.away ?? false) !== (currentState.figures?.away ?? false)
    become({ figures, version: currentState.version + (moved ? 1 : 0) })
  }
  const through = async (): Promise<Client> => (await usable)?.client ?? base
  return {
    client: {
      call: async (method, input, signal) => await (await through()).call(method, input, signal),
      async *listen(method, input, signal, opened) {
        yield* (await through()).listen(method, input, signal, opened)
      },
      download: async (method, input, signal) => await (await through()).download(method, input, signal),
      upload: async (method, input, body, upload) => await (await through()).upload(method, input, body, upload),
    },
    get currentState() {
      return currentState
    },
    subscribe(changed) {
      listeners.add(changed)
      return () => listeners.delete(changed)
    },
    async open(as) {
      if (currentState.state === 'on' && as !== undefined) {
        const before = await layer
        if (before?.device === as || currentState.state !== 'on') return
        // The device key changed. Reopen the same cache with the new key.
        before?.close()
      } else if (currentState.state !== 'off') return
      become({ state: 'opening' })
      // Assign before any await, so no request bypasses the layer.
      layer = (async () => {
        const kept = wanted() ? await device.load() : undefined
        return kept && (await load(kept, onStats))
      })().catch(() => undefined)
      usable = Promise.race([layer, new Promise<undefined>((resolve) => setTimeout(resolve, openingPatienceMs))])
      const opened = await layer
      const isLate = opened !== (await usable)
      usable = layer
      become({ state: opened ? 'on' : 'off', version: currentState.version + Number(isLate) })
      if (opened) await install.begin()
    },
    async remove(lost) {
      const opened = await layer
      const unsent = opened && lost ? await opened.unsent().catch(() => []) : []
      opened?.close()
      layer = Promise.resolve(undefined)
      usable = layer
      become({ state: 'off', figures: undefined, lost: unsent })
      await erase()
      await install.end()
    },
    layer: () => layer,
  }
}
