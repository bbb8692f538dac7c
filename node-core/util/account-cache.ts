/** Values derived from accounts' stored data, in memory, under one size limit. The owner deletes what a write outdates. */
import { LRUCache } from 'lru-cache'
import type { Clock } from '../ports/clock.ts'

export interface AccountCache<V> {
  /** `load` gets the keys that are neither cached nor being loaded, and returns their values in the same order. */
  getMany(account: number, keys: readonly string[], load: (missing: string[]) => Promise<V[]>): Promise<V[]>
  get(account: number, key: string, load: () => Promise<V>): Promise<V>
  /** A value that is still loading is not kept either, because it may have been read before the write. */
  delete(account: number, key: string): void
  clear(account: number): void
}
interface Options<V> {
  clock: Pick<Clock, 'now'>
  bytes: number
  /** Bytes that a value takes, besides its key and the cache's own overhead. */
  sizeOf(value: V): number
}
interface Slot<V> {
  account: number
  loaded: number
  value: Promise<V>
}

/** Loading can start background work, such as refreshing a profile, so a value that is in use is loaded again after this. */
const MAX_AGE_MS = 60_000
const SLOT_BYTES = 300

export function createAccountCache<V>({ clock, bytes, sizeOf }: Options<V>): AccountCache<V> {
  const idsOf = new Map<number, Set<string>>()
  const slots = new LRUCache<string, Slot<V>>({
    maxSize: bytes,
    maxEntrySize: bytes / 4,
    dispose({ account }, id) {
      const ids = idsOf.get(account)
      if (ids?.delete(id) && ids.size === 0) idsOf.delete(account)
    },
  })

  function put(id: string, slot: Slot<V>, size: number): void {
    slots.set(id, slot, { size: SLOT_BYTES + id.length + size })
    if (slots.has(id)) idsOf.set(slot.account, (idsOf.get(slot.account) ?? new Set<string>()).add(id))
  }
  function find(account: number, key: string, now: number): Promise<V> | undefined {
    const slot = slots.get(`${account} ${key}`)
    return slot && slot.loaded <= now && now < slot.loaded + MAX_AGE_MS ? slot.value : undefined
  }
  function keep(account: number, key: string, loaded: number, value: Promise<V>): Promise<V> {
    const id = `${account} ${key}`
    const slot = { account, loaded, value }
    put(id, slot, 0)
    value.then(
      (result) => slots.peek(id) === slot && put(id, { ...slot }, sizeOf(result)),
      () => slots.peek(id) === slot && slots.delete(id),
    )
    return value
  }

  return {
    get(account, key, load) {
      const now = clock.now()
      return find(account, key, now) ?? keep(account, key, now, load())
    },
    async getMany(account, keys, load) {
      const now = clock.now()
      const values = new Map(keys.map((key) => [key, find(account, key, now)]))
      const missing = [...values.keys()].filter((key) => !values.get(key))
      if (missing.length > 0) {
        const loading = load(missing)
        for (const [n, key] of missing.entries()) {
          const value = loading.then((loaded) => loaded[n] as V)
          values.set(key, keep(account, key, now, value))
        }
      }
      return await Promise.all(keys.map((key) => values.get(key) as Promise<V>))
    },
    delete: (account, key) => void slots.delete(`${account} ${key}`),
    clear(account) {
      for (const id of idsOf.get(account) ?? []) slots.delete(id)
    },
  }
}
