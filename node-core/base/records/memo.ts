/** Remembers what was read from one account's records, until one of the collections that it came from changes. */
import type { ChangedRecord } from '../../log/append.ts'

const MAX_ENTRIES = 2000
/** Stands for what a value that names no collection is read from. */
const OTHER_TABLES = { name: '' }

export interface Memo {
  /** `load` may read committed records of `collections`, and the account's devices. Callers share its result, and must not change it. */
  cached<T>(collections: readonly { name: string }[], name: string, load: () => Promise<T>): Promise<T>
  /** Call it after each commit to the log. Without `changed`, any record may have changed, unless the commit is `libraryOnly`. */
  invalidate(changed: readonly ChangedRecord[] | undefined, libraryOnly?: boolean): void
}

export function createMemo(): Memo {
  const entries = new Map<string, { version: number; value: Promise<unknown> }>()
  /** These only grow, so a sum of them changes whenever one of them does. */
  const versions = new Map<string, number>()
  const raise = (collection: string) => versions.set(collection, (versions.get(collection) ?? 0) + 1)
  return {
    cached<T>(collections: readonly { name: string }[], name: string, load: () => Promise<T>): Promise<T> {
      const key = `${collections[0]?.name}\0${name}`
      const sources = collections.length > 0 ? collections : [OTHER_TABLES]
      const version = sources.reduce((sum, collection) => sum + (versions.get(collection.name) ?? 0), 0)
      const known = entries.get(key)
      if (known?.version === version) return known.value as Promise<T>
      if (entries.size >= MAX_ENTRIES) entries.clear()
      const value = load()
      entries.set(key, { version, value })
      value.catch(() => entries.delete(key))
      return value
    },
    invalidate(changed, libraryOnly) {
      if (changed) for (const { collection } of changed) raise(collection)
      else if (libraryOnly) raise(OTHER_TABLES.name)
      else entries.clear()
    },
  }
}

/** Whether a commit may have changed one of `collections`. */
export const changes = (changed: readonly ChangedRecord[] | undefined, collections: readonly { name: string }[]): boolean =>
  changed?.some(({ collection }) => collections.some(({ name }) => name === collection)) ?? true
