/** Remembers what was read from one account's records, until one of the collections that it came from changes. */
import type { ChangedRecord } from '../../log/append.ts'

const MAX_ENTRIES = 2000

export interface Memo {
  /** `load` may read committed records of `collections`, and the account's devices. Callers share its result, and must not change it. */
  cached<T>(collections: readonly { name: string }[], name: string, load: () => Promise<T>): Promise<T>
  /** Call it after each commit to the log. Without `changed`, any record may have changed. */
  invalidate(changed: readonly ChangedRecord[] | undefined): void
}

export function createMemo(): Memo {
  const entries = new Map<string, { version: number; value: Promise<unknown> }>()
  /** These only grow, so a sum of them changes whenever one of them does. */
  const versions = new Map<string, number>()
  return {
    cached<T>(collections: readonly { name: string }[], name: string, load: () => Promise<T>): Promise<T> {
      const key = `${collections[0]?.name}\0${name}`
      const version = collections.reduce((sum, collection) => sum + (versions.get(collection.name) ?? 0), 0)
      const known = entries.get(key)
      if (known?.version === version) return known.value as Promise<T>
      if (entries.size >= MAX_ENTRIES) entries.clear()
      const value = load()
      entries.set(key, { version, value })
      value.catch(() => entries.delete(key))
      return value
    },
    invalidate(changed) {
      if (!changed) entries.clear()
      for (const { collection } of changed ?? []) versions.set(collection, (versions.get(collection) ?? 0) + 1)
    },
  }
}

/** Whether a commit may have changed one of `collections`. */
export const changes = (changed: readonly ChangedRecord[] | undefined, collections: readonly { name: string }[]): boolean =>
  changed?.some(({ collection }) => collections.some(({ name }) => name === collection)) ?? true
