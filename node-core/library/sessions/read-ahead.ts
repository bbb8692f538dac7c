/** Stores each conversation's credentials and each session's summary while the node is idle, the newest first. */
import type { ContextWith, FeatureHooks } from '../../base/feature.ts'
import { createIdleWork } from '../../base/idle-work.ts'
import { MINUTE } from '../../contract/durations.ts'
import { isVivimError } from '../../contract/errors.ts'
import { isAgentSession } from '../../contract/library/agent-sources.ts'
import { type AccountRef, type Library, rowAt, type StoredRow, states } from '../conversations/index.ts'
import type { FactsCache } from './facts-cache.ts'
import { readCredentials } from './read-credentials.ts'
import { storedCredentials } from './stored-credentials.ts'

/** Each turn outdates the result, so a session is left alone until it has paused for this long. */
const PAUSE_MS = 5 * MINUTE

/** A version is negative after a change without an event. */
const selectChanged =
  'SELECT id, version, updated FROM conversation WHERE account = ? AND state = ? AND (version >= ? OR version < 0) ORDER BY updated DESC'

export function createReadAhead(
  context: ContextWith<'accounts' | 'clock' | 'failed' | 'onCommit' | 'scheduler'>,
  { library, cache, mayRun }: { library: Library; cache: FactsCache; mayRun(): boolean },
): FeatureHooks[] {
  /** By account: the lowest version that may not have been read. */
  const unreadFrom = new Map<number, number>()

  async function read(account: AccountRef, id: number): Promise<void> {
    const row = await rowAt(library.reader, account.id, id)
    const shown = row && library.shownOf(account, row)
    if (!shown) return
    if (isAgentSession(shown.source)) await cache.of(shown, 'facts')
    if (await storedCredentials(library, shown)) return
    const credentials = await readCredentials(library, shown)
    if (credentials) await cache.keep(shown, { credentials })
  }

  async function* steps(account: AccountRef): AsyncIterator<unknown> {
    const from = unreadFrom.get(account.id) ?? 0
    const rows = await library.reader.all<Pick<StoredRow, 'id' | 'version' | 'updated'>>(selectChanged, [
      account.id,
      states.shown,
      from,
    ])
    let next = rows.reduce((highest, { version }) => Math.max(highest, version + 1), from)
    for (const { id, version, updated } of rows)
      if (Math.abs(context.clock.now() - updated) < PAUSE_MS) {
        next = Math.min(next, version)
        work.wake(account.id, PAUSE_MS)
      } else
        yield await read(account, id).catch((error: unknown) => {
          // One that is deleted or damaged must not hold up the others. A call that needs it reports the error.
          if (!isVivimError(error)) context.failed('reading a conversation ahead')(error)
        })
    unreadFrom.set(account.id, next)
  }

  const work = createIdleWork(context, 'reading conversations ahead', mayRun, steps)
  context.onCommit((account, contentOnly, records) => {
    if (contentOnly || !records) work.wake(account)
  })
  return [work.hooks, { closeAccount: ({ id }) => void unreadFrom.delete(id) }]
}
