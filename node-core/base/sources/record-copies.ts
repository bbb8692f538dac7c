/** Lists the records of a collection that copy a conversation. Each stored version is decrypted only once. */
import { setImmediate } from 'node:timers/promises'
import type { Collection, Records } from '../records/index.ts'
import type { Sources } from './rule.ts'

export interface RecordCopy {
  key: string
  /** Differs for every stored value. */
  version: string
  sources: Sources
  /** Whether deleting a source erases some of its text. */
  isErasable: boolean
}

const RECORDS_PER_STEP = 100
/** By collection and version. Null for a record that copies nothing. */
const known = new WeakMap<Records, Map<string, Map<string, RecordCopy | null>>>()

async function read<T>(records: Records, collection: Collection<T>): Promise<RecordCopy[]> {
  const { name, source } = collection
  if (typeof source === 'string') return []
  const before = known.get(records)?.get(name)
  const index = new Map<string, RecordCopy | null>()
  for (let cursor: string | undefined; ; await setImmediate()) {
    const { rows, more } = await records.scan(collection, { cursor, limit: RECORDS_PER_STEP })
    for (const { version, open } of rows) {
      const entry = before?.has(version) ? undefined : open()
      const sources = entry ? source.conversations(entry.value) : []
      const isErasable = !!entry && (source.withoutText?.(entry.value) ?? entry.value) !== entry.value
      const copy = entry && sources?.length !== 0 ? { key: entry.key, version, sources, isErasable } : before?.get(version)
      index.set(version, copy ?? null)
    }
    if (!more) break
    cursor = rows.at(-1)?.cursor
  }
  known.set(records, (known.get(records) ?? new Map()).set(name, index))
  return [...index.values()].filter((copy) => copy !== null)
}

/** In the collection's order. The same array until the collection changes. */
export const copiesIn = <T>(records: Records, collection: Collection<T>): Promise<readonly RecordCopy[]> =>
  records.cached([collection], 'copies', () => read(records, collection))

/** The keys of the records that copy one of `conversations`. */
export async function copiesOf<T>(
  records: Records,
  collection: Collection<T>,
  conversations: readonly string[],
): Promise<string[]> {
  const wanted = new Set(conversations)
  return (await copiesIn(records, collection)).flatMap(({ key, sources }) => (sources?.some((id) => wanted.has(id)) ? key : []))
}
