/** Keeps the index up to date in the background, and holds the words of recently searched accounts in memory. */

import { setImmediate } from 'node:timers/promises'
import { LRUCache } from 'lru-cache'
import type { ContextWith, FeatureHooks } from '../../base/feature.ts'
import { MINUTE } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { createLocks } from '../../util/lock.ts'
import type { SearchSource } from './source.ts'
import { createIndexPart, type Indexed, type IndexPart } from './store.ts'

/** Keeps indexing away from the commit that caused it, and batches a burst of them. */
const COMMIT_DELAY_MS = 5000
/** Cached values arrive without a commit. A search indexes any backlog first, so this only keeps the backlog small. */
const INTERVAL_MS = 10 * MINUTE
const MEMORY_MS = 10 * MINUTE
const ACCOUNTS_IN_MEMORY = 8
/** Characters of distinct words that are loaded for each source and tier. Older documents are not searched. */
const MAX_TERMS = 32_000_000

type Documents = Map<IndexPart, Map<string, Indexed>>
export type Indexer = ReturnType<typeof createIndexer>

export function createIndexer(
  context: ContextWith<'accounts' | 'onCommit' | 'scheduler' | 'storage'>,
  sources: readonly SearchSource[],
) {
  const tasks = context.scheduler.scope('indexing posts and messages')
  const exclusive = createLocks()
  const loaded = new LRUCache<Did, Documents>({ max: ACCOUNTS_IN_MEMORY, ttl: MEMORY_MS, ttlAutopurge: true })
  const parts = sources.flatMap((source) => [
    createIndexPart(context, source, 'record'),
    ...(source.cached ? [createIndexPart(context, source, 'cached')] : []),
  ])
  const ofPosts: ((account: Did) => void)[] = []
  let started = false
  const isOpen = (account: Did): boolean => !tasks.signal.aborted && context.accounts().some(({ did }) => did === account)

  function remember(account: Did, documents: readonly Indexed[]): void {
    for (const document of documents) loaded.peek(account)?.get(document.part)?.set(document.id, document)
    if (documents.some(({ part }) => part.source.kind === 'post')) for (const listener of ofPosts) listener(account)
  }

  /** Returns whether the part is complete after at most `steps` steps. */
  async function catchUp(account: Did, part: IndexPart, steps: number): Promise<boolean> {
    let missing = await part.missing(account)
    let from: number | undefined
    for (let step = 0; missing > 0 && step < steps && isOpen(account); step++) {
      const { rows, next } = await exclusive(account, async () => {
        const result = await part.add(account, missing, from)
        remember(account, result.added)
        return result
      })
      // The other values were deleted meanwhile, or another run has indexed them.
      missing = next === undefined ? 0 : missing - rows
      from = next
      await setImmediate()
    }
    if (isOpen(account)) await exclusive(account, async () => remember(account, await part.complete(account)))
    return missing <= 0
  }

  async function run(account: Did): Promise<void> {
    for (const part of parts) if (isOpen(account)) await catchUp(account, part, Infinity)
    if (isOpen(account)) tasks.later(account, INTERVAL_MS, () => run(account))
  }
  function wake({ did }: { did: Did }): void {
    if (started) tasks.soon(did, COMMIT_DELAY_MS, () => run(did))
  }
  context.onCommit((id, contentOnly) => {
    const account = contentOnly ? undefined : context.accounts().find((open) => open.id === id)
    if (account) wake(account)
  })

  async function load(account: Did, part: IndexPart): Promise<Map<string, Indexed>> {
    const all: Documents = loaded.get(account) ?? new Map()
    loaded.set(account, all)
    const known = all.get(part)
    if (known) return known
    const documents = new Map<string, Indexed>()
    let size = 0
    for await (const page of part.load(account)) {
      for (const document of page) {
        documents.set(document.id, document)
        size += document.terms.length
      }
      if (size > MAX_TERMS) break
      await setImmediate()
    }
    all.set(part, documents)
    return documents
  }

  const hooks: FeatureHooks = {
    openAccount: wake,
    closeAccount({ did }) {
      tasks.cancel(did)
      loaded.delete(did)
    },
    start() {
      started = true
      context.accounts().forEach(wake)
    },
    async stop() {
      await tasks.stop()
      loaded.clear()
    },
  }

  return {
    hooks,
    parts,
    /** Calls `listener` after new posts were indexed. */
    onPosts: (listener: (account: Did) => void): void => void ofPosts.push(listener),
    /** The documents of these kinds by id, including the latest ones. Some may have been deleted since they were loaded. */
    async documents(account: Did, kinds: readonly SearchSource['kind'][]) {
      const groups: Map<string, Indexed>[] = []
      let indexing = false
      for (const part of parts.filter(({ source }) => kinds.includes(source.kind))) {
        // Without a running node there is no background work to leave the rest to.
        if (!(await catchUp(account, part, started ? 1 : Infinity))) indexing = true
        groups.push(await exclusive(account, () => load(account, part)))
      }
      if (indexing) tasks.run(account, () => run(account))
      return { groups, indexing }
    },
  }
}
