/** Lists the records of a collection that copy a conversation. Each stored version is decrypted only once. */
import { setImmediate } from 'node:timers/promises'
import type { Did } from '../../contract/ids.ts'
import { closedAmong, type Scope, type Sources } from '../../contract/scope.ts'
import type { ContextWith } from '../feature.ts'
import type { Collection, Entry, Listed, Records } from '../records/index.ts'

type Context = ContextWith<'records'>

interface RecordCopy {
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

async function read<T>(records: Records, account: Did, collection: Collection<T>): Promise<RecordCopy[]> {
  const { name, source } = collection
  if (typeof source === 'string') return []
  const copyIn = ({ version, open }: Listed<Entry<T>>): RecordCopy | null => {
    const entry = open()
    if (!entry) return null
    const sources = source.conversations(entry.value, account)
    const isErasable = (source.withoutText?.(entry.value) ?? entry.value) !== entry.value
    return sources?.length === 0 ? null : { key: entry.key, version, sources, isErasable }
  }
  const before = known.get(records)?.get(name)
  const index = new Map<string, RecordCopy | null>()
  for (let cursor: string | undefined; ; await setImmediate()) {
    const { rows, more } = await records.scan(collection, { cursor, limit: RECORDS_PER_STEP })
    for (const row of rows) {
      const earlier = before?.get(row.version)
      index.set(row.version, earlier === undefined ? copyIn(row) : earlier)
      cursor = row.cursor
    }
    if (!more) break
  }
  known.set(records, (known.get(records) ?? new Map()).set(name, index))
  return [...index.values()].filter((copy) => copy !== null)
}

/** In the collection's order. The same array until the collection changes. */
export const copiesIn = <T>({ records }: Context, account: Did, collection: Collection<T>): Promise<readonly RecordCopy[]> =>
  // Stryker disable next-line StringLiteral: any unused name will do.
  records(account).cached([collection], 'copies', () => read(records(account), account, collection))

/** The keys of the records that copy one of `conversations`. */
export async function copiesOf<T>(
  context: Context,
  account: Did,
  collection: Collection<T>,
  conversations: readonly string[],
): Promise<string[]> {
  const wanted = new Set(conversations)
  const copies = await copiesIn(context, account, collection)
  return copies.flatMap(({ key, sources }) => (sources?.some((id) => wanted.has(id)) ? key : []))
}

/** The keys of the records that are outside a caller's scope. */
export async function closedCopies<T>(
  context: Context,
  { account, scope }: { account: Did; scope: Scope },
  collection: Collection<T>,
): Promise<Set<string>> {
  const visible = await scope()
  if (!visible.openCopies) return new Set()
  const copies = await copiesIn(context, account, collection)
  return new Set((await closedAmong(visible, copies, ({ sources }) => sources)).map(({ key }) => key))
}
