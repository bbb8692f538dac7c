/** Keeps a small fact about each record of a collection in memory, and brings it up to date when it is read. */
import { setImmediate } from 'node:timers/promises'
import type { ChangedRecord } from '../../log/append.ts'
import { createLocks } from '../../util/lock.ts'
import type { Collection } from './collection.ts'
import type { Listed, RecordReader } from './read.ts'
import type { Entry } from './versions.ts'

/** `version` differs for every stored value. Returns null for a record without a fact. */
type Derive<T, Fact> = (entry: Entry<T>, version: string) => Fact | null

export interface Derived {
  /**
   * The facts in the collection's order. `derive` runs once for each stored value, and must be the same for each `name`.
   * Callers share the result, which is the same array until the collection may have changed.
   */
  derived<T, Fact>(collection: Collection<T>, name: string, derive: Derive<T, Fact>): Promise<readonly Fact[]>
}

interface Row extends Omit<Listed<unknown>, 'open'> {
  key: string
  fact: unknown
}
interface Index {
  collection: string
  rows: Map<string, Row>
  facts: readonly unknown[]
  /** The keys that were written since `rows` was read. Undefined if any record may have changed. */
  changed: Set<string> | undefined
}

const RECORDS_PER_STEP = 100
/** After more changes than this, the collection is listed again. */
const MAX_CHANGED = 200

const inListOrder = (a: Row, b: Row): number => b.sort - a.sort || (a.cursor < b.cursor ? 1 : -1)

function rowOf<T>({ open, ...listed }: Listed<Entry<T>>, derive: Derive<T, unknown>): Row | undefined {
  const entry = open()
  return entry && { ...listed, key: entry.key, fact: derive(entry, listed.version) }
}

/** Call `outdate` after each commit that may have changed records. Without `changed`, any record may have changed. */
export function createDerived(reader: RecordReader): Derived & { outdate(changed: readonly ChangedRecord[] | undefined): void } {
  const indexes = new Map<string, Index>()
  const inTurn = createLocks()

  async function readAll<T>(index: Index, collection: Collection<T>, derive: Derive<T, unknown>): Promise<void> {
    const byVersion = new Map(index.rows.values().map((row) => [row.version, row]))
    const all: Index['rows'] = new Map()
    for (let cursor: string | undefined; ; await setImmediate()) {
      const { rows, more } = await reader.scan(collection, { cursor, limit: RECORDS_PER_STEP })
      for (const listed of rows) {
        const row = byVersion.get(listed.version) ?? rowOf(listed, derive)
        if (row) all.set(row.key, row)
        cursor = listed.cursor
      }
      if (!more) break
    }
    index.rows = all
  }

  async function readOne<T>({ rows }: Index, collection: Collection<T>, derive: Derive<T, unknown>, key: string): Promise<void> {
    const [listed] = (await reader.scan(collection, { key })).rows
    if (listed && listed.version === rows.get(key)?.version) return
    const row = listed && rowOf(listed, derive)
    if (row) rows.set(key, row)
    else rows.delete(key)
  }

  async function update<T>(index: Index, collection: Collection<T>, derive: Derive<T, unknown>): Promise<void> {
    const { changed } = index
    if (changed?.size === 0) return
    // The new set collects what changes during the read.
    index.changed = new Set()
    try {
      if (changed) for (const key of changed) await readOne(index, collection, derive, key)
      else await readAll(index, collection, derive)
    } catch (error) {
      index.changed = undefined
      throw error
    }
    const withFact = index.rows.values().filter(({ fact }) => fact !== null)
    index.facts = [...withFact].sort(inListOrder).map(({ fact }) => fact)
  }

  return {
    derived<T, Fact>(collection: Collection<T>, name: string, derive: Derive<T, Fact>): Promise<readonly Fact[]> {
      const id = `${collection.name}\0${name}`
      const index = indexes.getOrInsertComputed(id, () => ({
        collection: collection.name,
        rows: new Map(),
        facts: [],
        changed: undefined,
      }))
      return inTurn(id, async () => {
        await update(index, collection, derive)
        return index.facts as readonly Fact[]
      })
    },
    outdate(changed) {
      for (const index of indexes.values()) {
        for (const { collection, key } of changed ?? []) if (collection === index.collection) index.changed?.add(key)
        if (!changed || (index.changed?.size ?? 0) > MAX_CHANGED) index.changed = undefined
      }
    },
  }
}
