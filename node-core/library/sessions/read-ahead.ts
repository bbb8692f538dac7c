/**
 * While the node is idle, summarizes sessions and finds the credentials in conversations that an assistant may read. Stores the
 * results, and starts with the newest conversations.
 */
import type { ContextWith, FeatureHooks } from '../../base/feature.ts'
import { createIdleWork } from '../../base/idle-work.ts'
import { MINUTE } from '../../contract/durations.ts'
import { isVivimError } from '../../contract/errors.ts'
import { isOpen, type ScopeOf, type Visible } from '../../contract/scope.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import { type AccountRef, type Library, rowAt, rowsAt } from '../conversations/index.ts'
import type { AssistantLimits } from './assistant-limits.ts'
import type { FactsCache } from './facts-cache.ts'
import { createBacklogLoader } from './read-ahead-backlog.ts'
import { readCredentials } from './read-credentials.ts'
import { storedCredentials } from './stored-credentials.ts'

export interface ReadAheadDeps {
  library: Library
  cache: FactsCache
  assistants: Pick<AssistantLimits, 'list' | 'onAdd'>
  scopeOf: ScopeOf
  /** False during an import, and while maintenance must wait. */
  mayRun(): boolean
}

/** Each turn outdates the result, so a session is left alone until it has paused for this long. */
const PAUSE_MS = 5 * MINUTE
const ROWS_PER_STEP = 200
const READS_PER_SAVE = 200

export function createReadAhead(
  context: ContextWith<'accounts' | 'clock' | 'failed' | 'onCommit' | 'scheduler' | 'storage'>,
  { library, cache, assistants, scopeOf, mayRun }: ReadAheadDeps,
): FeatureHooks {
  const loadBacklog = createBacklogLoader(context)

  /** A deletion, damage or a full disk must not hold up the rest. A call that meets the same error reports it. */
  function skip(error: unknown): undefined {
    if (!isVivimError(error)) context.failed('reading a conversation ahead')(error)
  }

  async function readableAmong({ did }: AccountRef, ids: ReadonlySet<number>): Promise<Set<number>> {
    const scopes: Visible[] = []
    for (const limits of ids.size > 0 ? await assistants.list(did) : []) {
      const visible = await scopeOf(did, limits)().catch(skip)
      if (visible) scopes.push(visible)
    }
    return new Set(ids.values().filter((id) => scopes.some((visible) => isOpen(visible, id))))
  }

  async function* steps(account: AccountRef): AsyncIterator<unknown> {
    const backlog = await loadBacklog(account).catch(skip)
    if (!backlog) return
    const { summaries, scans, save } = backlog
    const readable = await readableAmong(account, scans)

    async function read(id: number): Promise<void> {
      const row = await rowAt(library.reader, account.id, id)
      const shown = row && library.shownOf(account, row)
      if (shown && summaries.has(id)) await cache.of(shown, 'facts')
      summaries.delete(id)
      if (!readable.has(id)) return
      const credentials = shown && !(await storedCredentials(library, shown)) && (await readCredentials(library, shown))
      if (credentials) await cache.keep(shown, { credentials })
      scans.delete(id)
    }

    const due = await mapInSteps([...summaries.union(readable)], ROWS_PER_STEP, async (ids) =>
      (await rowsAt(library.reader, account.id, ids)).map(({ id, updated }) => ({ id, updated })),
    )
    for (const [at, { id, updated }] of due.sort((a, b) => b.updated - a.updated).entries()) {
      if (Math.abs(context.clock.now() - updated) < PAUSE_MS) work.wake(account.id, PAUSE_MS)
      else yield await read(id).catch(skip)
      if ((at + 1) % READS_PER_SAVE === 0) await save().catch(skip)
    }
    await save().catch(skip)
  }

  const work = createIdleWork(context, 'reading conversations ahead', mayRun, steps)
  context.onCommit((account, contentOnly, records) => {
    if (contentOnly || !records) work.wake(account)
  })
  // After every call, because the user may have opened more conversations to an assistant that is already known.
  assistants.onAdd((account) => work.wake(account))
  return work.hooks
}
