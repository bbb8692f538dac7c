/** A phone's offline layer without a browser, paired with a whole node. The test file imports `fake-indexeddb/auto`. */
import { vi } from 'vitest'
import type { InputOf } from '../../../node-core/bin/client/client.ts'
import { type Api, api } from '../../../node-core/contract/api/index.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import { createClient, type Fetch } from '../../../renderer/client.ts'
import { makeDeviceKeys, type PairedDevice } from '../../../renderer/device/key.ts'
import { signInDevice } from '../../../renderer/device/sign-in.ts'
import { type Layer, openLayer } from '../../../renderer/offline/layer.ts'
import type { CacheStats } from '../../../renderer/offline/stats.ts'
import { until } from '../mail/nodes.ts'
import type { SocialNode } from './social-node.ts'

export const random = (length: number) => crypto.getRandomValues(new Uint8Array(length))
export const soon = <T>(check: () => T | Promise<T>): Promise<T> => vi.waitFor(check, { timeout: 40_000, interval: 20 })

type PhonesNode = Pick<SocialNode, 'url' | 'did' | 'call'>

async function pair(node: PhonesNode): Promise<PairedDevice> {
  const keys = await makeDeviceKeys(crypto)
  if (!keys) throw new Error('no keys')
  const { grant } = await node.call('devices.grant', {
    device: keys.did,
    name: 'Phone',
    kind: 'phone',
    capabilities: ['read', 'write', 'share'],
    encryption: keys.encryption,
  })
  const { alsoKnownAs } = (await (await fetch(`${node.url}/.well-known/did.json`)).json()) as { alsoKnownAs: [Did] }
  return { ...keys, name: 'Phone', account: node.did, instance: alsoKnownAs[0], grant }
}

export async function phoneOf(node: PhonesNode, paired?: PairedDevice) {
  const device = paired ?? (await pair(node))
  /** `losesAnswer`: the node handles the next matching POST, and then the phone loses its connection. */
  const world = { online: true, hangs: false, losesAnswer: undefined as RegExp | undefined, quota: 2 ** 30, clockAhead: 0 }
  const send: Fetch = async (path, init) => {
    if (world.hangs) await new Promise(() => {})
    if (!world.online) throw new TypeError('no connection')
    const answer = await fetch(`${node.url}${path}`, init)
    if (init?.method !== 'POST' || !world.losesAnswer?.test(String(path))) return answer
    Object.assign(world, { online: false, losesAnswer: undefined })
    throw new TypeError('connection lost')
  }
  const token = (await signInDevice(send, device))?.accessToken
  let figures: CacheStats | undefined
  /** The locks of the refreshes that have finished. */
  const refreshed = new Set<string>()
  async function request(name: string, options: LockOptions, work: () => Promise<unknown>): Promise<unknown> {
    const result = await navigator.locks.request(name, options, work)
    refreshed.add(name)
    return result
  }
  const storage = { estimate: async () => ({ quota: world.quota }), persisted: async () => true, persist: async () => true }
  let layer: Layer | undefined

  async function reload(online: boolean): Promise<Layer> {
    layer?.close()
    world.online = online
    layer = await openLayer({
      base: createClient(send, { token: () => token, renew: async () => false }, () => undefined),
      device,
      random,
      locks: { request } as LockManager,
      storage: storage as StorageManager,
      before: true,
      now: () => Date.now() + world.clockAhead,
      sendLater() {},
      onStats(latest) {
        figures = latest
      },
    })
    // An app that is opening answers from its copies.
    if (online && !world.hangs) await until(async () => figures?.opening !== true)
    return layer
  }
  const current = (): Layer => {
    if (!layer) throw new Error('The app is not open.')
    return layer
  }
  return {
    device,
    world,
    reload,
    layer: current,
    figures: () => figures,
    call: <Name extends keyof Api>(name: Name, input: InputOf<Name>) => current().client.call(api[name], input as never),
    /** Opens the app until it has sent its queue and refreshed its copies, and then opens it without a connection. */
    async visit(): Promise<void> {
      refreshed.clear()
      const opened = await reload(true)
      // A retry refreshes only the library again. The social refresh runs once at opening, and may be over already.
      refreshed.delete('vivim-held-keep')
      opened.retry()
      // The recorder of compatibility fixtures runs this outside Vitest.
      await until(async () => refreshed.has('vivim-held-social') && refreshed.has('vivim-held-keep'))
      await reload(false)
    },
    close: () => layer?.close(),
  }
}
