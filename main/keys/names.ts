/**
 * Caches each store's keychain entry names (no secrets). A missing name only costs an extra lookup at the next start, so a
 * corrupt file is treated as empty.
 */
import { z } from 'zod'
import { readJsonFile, writeSmallFile } from '../small-file.ts'

const shape = z.record(z.string(), z.array(z.string().min(1).max(300)).max(1000))

export interface EntryNames {
  readonly all: readonly string[]
  add(entry: string): void
  remove(entry: string): void
}

/** Opens the cache at `path` for the store identified by `store`. */
export function openEntryNames(path: string, store: string): EntryNames {
  const stores = readJsonFile(path, shape) ?? {}
  const names = new Set(stores[store] ?? [])
  const write = () => {
    stores[store] = [...names]
    // Ignore write failures: the key itself is safely in the keychain.
    writeSmallFile(path, JSON.stringify(stores))
  }
  return {
    get all() {
      return [...names]
    },
    add(entry) {
      if (names.has(entry)) return
      names.add(entry)
      write()
    },
    remove(entry) {
      if (names.delete(entry)) write()
    },
  }
}
