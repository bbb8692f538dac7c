/** Lists the records of a collection that copy a conversation. Each stored version is decrypted only once. */
import type { Did } from '../../contract/ids.ts'
import { closedAmong, type Scope, type Sources } from '../../contract/scope.ts'
import type { ContextWith } from '../feature.ts'
import type { Collection } from '../records/index.ts'

type Context = ContextWith<'records'>

interface RecordCopy {
  key: string
  /** Differs for every stored value. */
  version: string
  sources: Sources
  /** Whether deleting a source erases some of its text. */
  isErasable: boolean
}

/** In the collection's order. The same array until the collection changes. */
export async function copiesIn<T>({ records }: Context, account: Did, collection: Collection<T>): Promise<readonly RecordCopy[]> {
  const { source } = collection
  if (typeof source === 'string') return []
  // Stryker disable next-line StringLiteral: any unused name will do.
  return await records(account).derived(collection, 'copies', ({ key, value }, version) => {
    const sources = source.conversations(value, account)
    const isErasable = (source.withoutText?.(value) ?? value) !== value
    return sources?.length === 0 ? null : { key, version, sources, isErasable }
  })
}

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
