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
  value: V
}
/** A value that is being loaded, and its place among those that are loaded with it. */
interface Pending<V> {
  values: Promise<V[]>
  index: number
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
  const pending = new Map<string, Pending<V>>()

  async function keepWhenLoaded(account: number, keys: string[], values: Promise<V[]>, loaded: number): Promise<void> {
    const ids = keys.map((key) => `${account} ${key}`)
    ids.forEach((id, index) => void pending.set(id, { values, index }))
    // The callers get the error.
    const found = await values.catch(() => undefined)
    ids.forEach((id, index) => {
      if (pending.get(id)?.values !== values) return
      pending.delete(id)
      if (!found) return
      const value = found[index] as V
      slots.set(id, { account, loaded, value }, { size: SLOT_BYTES + id.length + sizeOf(value) })
      if (slots.has(id)) idsOf.getOrInsertComputed(account, () => new Set()).add(id)
    })
  }

  const getMany: AccountCache<V>['getMany'] = async (account, keys, load) => {
    const now = clock.now()
    const found = new Map<string, V>()
    const waits: Promise<unknown>[] = []
    const missing: string[] = []
    for (const key of new Set(keys)) {
      const id = `${account} ${key}`
      const [slot, loading] = [slots.get(id), pending.get(id)]
      if (slot && slot.loaded <= now && now < slot.loaded + MAX_AGE_MS) found.set(key, slot.value)
      else if (loading) waits.push(loading.values.then((values) => found.set(key, values[loading.index] as V)))
      else missing.push(key)
    }
    if (missing.length > 0) {
      const loading = load(missing)
      waits.push(
        keepWhenLoaded(account, missing, loading, now),
        loading.then((values) => missing.forEach((key, n) => void found.set(key, values[n] as V))),
      )
    }
    if (waits.length > 0) await Promise.all(waits)
    return keys.map((key) => found.get(key) as V)
  }

  return {
    getMany,
    get: async (account, key, load) => (await getMany(account, [key], async () => [await load()]))[0] as V,
    delete(account, key) {
      slots.delete(`${account} ${key}`)
      pending.delete(`${account} ${key}`)
    },
    clear(account) {
      for (const id of idsOf.get(account) ?? []) slots.delete(id)
      for (const id of pending.keys()) if (id.startsWith(`${account} `)) pending.delete(id)
    },
  }
}
