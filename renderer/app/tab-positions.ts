/**
 * Stores positions by id across reloads of a tab. Session storage reaches the disk and survives crashes, so it must hold
 * only ids and numbers, never content. Cleared on tab close and sign-out.
 */
import { recentMap } from './recent-map.ts'

/** Storage format version. Other versions are ignored. */
const version = 1
const prefix = 'numbers '

type Numbers = readonly number[]
export interface TabPositions {
  get(key: string): Numbers | undefined
  delete(key: string): void
  set(key: string, numbers: Numbers): void
}

const clearCallbacks = new Set<() => void>()

/** Holds up to `most` entries and evicts the least recently set. `storage` may throw if blocked. */
export function tabPositions(name: string, most: number, storage: () => Storage = () => window.sessionStorage): TabPositions {
  const item = prefix + name
  let map = recentMap<Numbers>(most)
  let keys = new Set<string>()
  for (const [key, numbers] of entriesIn(read(storage, item)).slice(-most)) {
    map.set(key, numbers)
    keys.add(key)
  }
  const write = () => {
    const entries = [...keys].flatMap((key) => {
      const numbers = map.get(key)
      return numbers ? [[key, numbers]] : []
    })
    try {
      storage().setItem(item, JSON.stringify({ version, entries }))
    } catch {
      // Storage is full or blocked. The values stay in memory.
    }
  }
  clearCallbacks.add(() => {
    map = recentMap(most)
    keys = new Set()
    try {
      storage().removeItem(item)
    } catch {
      // Blocked storage has nothing to clear.
    }
  })
  return {
    get: (key) => map.get(key),
    delete(key) {
      if (!map.delete(key)) return
      keys.delete(key)
      write()
    },
    set(key, numbers) {
      map.set(key, numbers)
      keys.delete(key)
      keys.add(key)
      for (const known of keys) if (!map.has(known)) keys.delete(known)
      write()
    },
  }
}

/** Clears memory and storage, so the tab's next user cannot see what was read. */
export function clearTabPositions(storage: () => Storage = () => window.sessionStorage): void {
  for (const forget of clearCallbacks) forget()
  try {
    const kept = storage()
    // Include entries from modules that are not loaded.
    for (const item of Object.keys(kept)) if (item.startsWith(prefix)) kept.removeItem(item)
  } catch {
    // Blocked storage has nothing to clear.
  }
}

/** Clears the values of one history entry. Call before the modules that own them load. */
export function clearEntryPositions(entry: string, storage: () => Storage = () => window.sessionStorage): void {
  try {
    const kept = storage()
    for (const item of Object.keys(kept)) {
      if (!item.startsWith(prefix)) continue
      const entries = entriesIn(read(storage, item)).filter(([key]) => !key.startsWith(`${entry} `))
      kept.setItem(item, JSON.stringify({ version, entries }))
    }
  } catch {
    // Blocked storage has nothing to clear.
  }
}

function read(storage: () => Storage, item: string): unknown {
  try {
    return JSON.parse(storage().getItem(item) ?? 'null')
  } catch {
    return undefined
  }
}

/** Parses stored entries, ignoring malformed ones. */
function entriesIn(kept: unknown): [string, Numbers][] {
  if (typeof kept !== 'object' || kept === null || !('version' in kept) || kept.version !== version) return []
  if (!('entries' in kept) || !Array.isArray(kept.entries)) return []
  return kept.entries.flatMap((entry: unknown): [string, Numbers][] => {
    if (!Array.isArray(entry)) return []
    const [key, numbers]: unknown[] = entry
    return typeof key === 'string' && Array.isArray(numbers) && numbers.every((n) => Number.isFinite(n)) ? [[key, numbers]] : []
  })
}
