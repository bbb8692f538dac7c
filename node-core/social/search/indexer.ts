/** Keeps an index up to date in the background, and holds the heads of its rows in memory for recently searched accounts. */

import { setImmediate } from 'node:timers/promises'
import { LRUCache } from 'lru-cache'
import type { ContextWith, FeatureHooks } from '../../base/feature.ts'
import type { Entry } from '../../base/records/index.ts'
import { MINUTE } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { createLocks } from '../../util/lock.ts'
import type { RowKey, Rows, ValueRow } from './rows.ts'

/** Keeps indexing away from the commit that caused it, and batches a burst of them. */
const COMMIT_DELAY_MS = 5000
/** Cached values come and go without a commit. A search does not wait for this. */
const INTERVAL_MS = 10 * MINUTE
const MEMORY_MS = 10 * MINUTE
const ACCOUNTS_IN_MEMORY = 8
/** Characters that are loaded for each part. Older documents are not searched. */
const MAX_LOADED = 32_000_000
const ROWS_BETWEEN_PAUSES = 20

export interface Part<Source, Head> extends Rows<Head> {
  readonly source: Source
}
export type Indexed<Source, Head> = Head & { part: Part<Source, Head>; row: RowKey }
type Key = string | number
interface Sized {
  length: number
  partial?: boolean | undefined
}

interface Index<Source, Head, Draft> {
  task: string
  parts: readonly Part<Source, Head>[]
  /** Ends a step early, so that long texts do not hold up a thread. */
  charactersPerStep: number
  keyOf(head: Head): Key
  sizeOf(head: Head): number
  /** Undefined for a value that has nothing to find. */
  read(account: Did, part: Part<Source, Head>, entry: Entry<unknown>): Promise<Draft | undefined>
  /** Writes a row for each value. */
  write(account: Did, part: Part<Source, Head>, drafts: Map<ValueRow, Draft | undefined>): Promise<Indexed<Source, Head>[]>
  /** Called for each document that enters a group in memory. */
  onLoaded?(group: ReadonlyMap<Key, unknown>, head: Head): void
  /** Removes the documents whose rows are gone, and returns their keys. */
  sweep?(account: Did): Promise<readonly Key[] | 'all'>
  /** Follows each run in the background. */
  maintain?(account: Did, isOpen: () => boolean): Promise<void>
}

export interface Indexer<Source, Head> {
  hooks: FeatureHooks
  /** The documents of the wanted sources, including the latest ones. Without `sweep`, some may have been deleted. */
  documents(
    account: Did,
    isWanted?: (source: Source) => boolean,
  ): Promise<{ groups: Map<Key, Indexed<Source, Head>>[]; indexing: boolean }>
}

export function createIndexer<Source, Head, Draft extends Sized>(
  context: ContextWith<'accounts' | 'onCommit' | 'scheduler'>,
  index: Index<Source, Head, Draft>,
): Indexer<Source, Head> {
  type Group = Map<Key, Indexed<Source, Head>>
  type OwnPart = Part<Source, Head>
  const tasks = context.scheduler.scope(index.task)
  const exclusive = createLocks()
  const loaded = new LRUCache<Did, Map<OwnPart, Group>>({ max: ACCOUNTS_IN_MEMORY, ttl: MEMORY_MS, ttlAutopurge: true })
  let mode: 'command' | 'offline' | 'serving' = 'command'
  const isOpen = (account: Did): boolean => !tasks.signal.aborted && context.accounts().some(({ did }) => did === account)

  function put(group: Group | undefined, document: Indexed<Source, Head>): void {
    if (!group) return
    group.set(index.keyOf(document), document)
    index.onLoaded?.(group, document)
  }

  /** Indexes the first of `values`, and returns those. With `onlyComplete`, partial documents are left as they are. */
  async function add(account: Did, part: OwnPart, values: readonly ValueRow[], onlyComplete = false): Promise<ValueRow[]> {
    const drafts = new Map<ValueRow, Draft | undefined>()
    let length = 0
    for (const [at, value] of values.entries()) {
      if (length > index.charactersPerStep) break
      if ((at + 1) % ROWS_BETWEEN_PAUSES === 0) await setImmediate()
      const entry = await part.entryOf(account, value)
      const draft = entry && (await index.read(account, part, entry))
      if (onlyComplete && draft?.partial) continue
      drafts.set(value, draft)
      length += draft?.length ?? 0
    }
    for (const document of drafts.size > 0 ? await index.write(account, part, drafts) : [])
      put(loaded.peek(account)?.get(part), document)
    return [...drafts.keys()]
  }

  /** Returns whether the part is complete after at most `steps` steps. */
  async function catchUp(account: Did, part: OwnPart, steps: number): Promise<boolean> {
    let missing = await part.missing(account)
    let from: number | undefined
    for (let step = 0; missing > 0 && step < steps && isOpen(account); step++) {
      const added = await exclusive(account, async () => add(account, part, await part.unindexed(account, missing, from)))
      // The other values were deleted meanwhile, or another run has indexed them.
      missing = added.length === 0 ? 0 : missing - added.length
      from = added.at(-1)?.sort
      await setImmediate()
    }
    for (let step = 0; step <= steps && isOpen(account); step++) {
      const completed = await exclusive(account, async () => add(account, part, await part.partial(account), true))
      if (completed.length === 0) return missing <= 0
    }
    return false
  }

  const sweep = (account: Did): Promise<void> =>
    exclusive(account, async () => {
      const gone = (await index.sweep?.(account)) ?? []
      if (gone === 'all') loaded.delete(account)
      else for (const group of loaded.peek(account)?.values() ?? []) for (const key of gone) group.delete(key)
    })

  async function run(account: Did): Promise<void> {
    if (isOpen(account)) await sweep(account)
    try {
      for (const part of index.parts) if (isOpen(account)) await catchUp(account, part, Infinity)
    } finally {
      // Removed words must leave the disk even if it is too full for new ones.
      if (isOpen(account)) await index.maintain?.(account, () => isOpen(account))
    }
    if (isOpen(account)) tasks.later(account, INTERVAL_MS, () => run(account))
  }
  function wake({ did }: { did: Did }): void {
    if (mode !== 'command') tasks.soon(did, COMMIT_DELAY_MS, () => run(did))
  }
  context.onCommit((id, contentOnly) => {
    const account = contentOnly ? undefined : context.accounts().find((open) => open.id === id)
    if (account) wake(account)
  })

  async function load(account: Did, part: OwnPart): Promise<Group> {
    const all = loaded.get(account) ?? new Map<OwnPart, Group>()
    loaded.set(account, all)
    const known = all.get(part)
    if (known) return known
    const documents: Group = new Map()
    let size = 0
    for await (const page of part.load(account)) {
      for (const head of page) {
        put(documents, { ...head, part })
        size += index.sizeOf(head)
      }
      if (size > MAX_LOADED) break
      await setImmediate()
    }
    all.set(part, documents)
    return documents
  }

  function begin(as: typeof mode): void {
    mode = as
    context.accounts().forEach(wake)
  }

  return {
    hooks: {
      openAccount: wake,
      closeAccount({ did }) {
        tasks.cancel(did)
        loaded.delete(did)
      },
      start: () => begin('serving'),
      startOffline: () => begin('offline'),
      async stop() {
        await tasks.stop()
        loaded.clear()
      },
    },
    async documents(account, isWanted = () => true) {
      const groups: Group[] = []
      let indexing = false
      await sweep(account)
      for (const part of index.parts.filter(({ source }) => isWanted(source))) {
        // A command or an agent asks only once, so it waits for the whole backlog.
        if (!(await catchUp(account, part, mode === 'serving' ? 1 : Infinity))) indexing = true
        groups.push(await exclusive(account, () => load(account, part)))
      }
      if (indexing) tasks.run(account, () => run(account))
      return { groups, indexing }
    },
  }
}
