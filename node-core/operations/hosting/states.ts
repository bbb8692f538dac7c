/**
 * Suspension and deletion. The state is a row, so any process can change it. The process that holds the account then ends its
 * sessions or deletes it, and repeats that after a crash.
 * Invariant: once `change` returns, no process of the cluster answers from the earlier state.
 */

import { LRUCache } from 'lru-cache'
import type { ContextWith } from '../../base/feature.ts'
import type { HostedAccount } from '../../contract/api/hosting.ts'
import { ignoreErrors, isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { createLock } from '../../util/lock.ts'
import { entryLimit } from '../../util/lru-limit.ts'

export interface AccountState {
  readonly state: Exclude<HostedAccount['state'], 'locked'>
  readonly invited: boolean
}
interface StateDeps {
  /** Whether other processes share the database. */
  readonly clustered: boolean
  /** Ends an open account's sessions, links and streams. */
  signOut(account: Did): Promise<void>
  /** Returns false to postpone the deletion. */
  beforeDelete(account: Did): Promise<boolean>
}
export type States = ReturnType<typeof createStates>

/** How long a process trusts a state that it has read, and how often it looks for pending work in a cluster. */
const CACHE_MS = 1000
const RETRY_MS = 60_000

export function createStates(
  {
    reader,
    writer,
    host,
    clock,
    after,
    scheduler,
    failed,
  }: ContextWith<'after' | 'clock' | 'failed' | 'host' | 'reader' | 'scheduler' | 'writer'>,
  { clustered, signOut, beforeDelete }: StateDeps,
) {
  const cache = new LRUCache<Did, { read: number; value: Promise<AccountState> }>(entryLimit(10_000))
  const exclusive = createLock()
  const tasks = scheduler.scope('looking for suspended accounts')

  async function read(did: Did): Promise<AccountState> {
    const sql = 'SELECT state, invited FROM hosted_account WHERE did = ?'
    const row = await reader.get<{ state: AccountState['state']; invited: number }>(sql, [did])
    return { state: row?.state ?? 'active', invited: row?.invited === 1 }
  }
  function get(did: Did): Promise<AccountState> {
    const now = clock.monotonic()
    const cached = cache.get(did)
    if (cached && now - cached.read < CACHE_MS) return cached.value
    const value = read(did)
    cache.set(did, { read: now, value })
    return value
  }

  async function apply({ did, state }: { did: Did; state: AccountState['state'] }): Promise<void> {
    try {
      // A locked account has no sessions to end.
      if (!host.isLocked(did)) {
        await host.open(did)
        await signOut(did)
      }
      if (state === 'deleting') {
        if (!(await beforeDelete(did))) return
        await host.remove(did)
      }
    } catch (error) {
      // Another process holds the account, and will find the row.
      if (clustered && isVivimError(error, 'unavailable')) return
      if (!isVivimError(error, 'not-found')) throw error
    }
    const action = state === 'deleting' ? 'DELETE FROM hosted_account' : 'UPDATE hosted_account SET pending = 0'
    await writer.execute([{ sql: `${action} WHERE did = ? AND state = ?`, parameters: [did, state] }])
    cache.delete(did)
  }
  function applyPending(): Promise<void> {
    return exclusive(async () => {
      const sql = 'SELECT did, state FROM hosted_account WHERE pending = 1 LIMIT 100'
      for (const row of await reader.all<Parameters<typeof apply>[0]>(sql))
        if (!tasks.signal.aborted) await apply(row).catch(failed('suspending or deleting an account'))
    })
  }
  async function poll(): Promise<void> {
    await applyPending().catch(ignoreErrors('unavailable', 'storage-busy'))
  }

  return {
    get,
    /** Bypasses the cache. */
    read,
    forget: (did: Did): void => void cache.delete(did),
    /** Error: `conflict` if the account is already being deleted. */
    async change(did: Did, state: AccountState['state']): Promise<void> {
      const [changed] = await writer.execute([
        {
          sql: `INSERT INTO hosted_account (did, state, pending) VALUES (?, ?, ?) ON CONFLICT (did)
            DO UPDATE SET state = excluded.state, pending = excluded.pending WHERE hosted_account.state <> 'deleting'`,
          parameters: [did, state, state === 'active' ? 0 : 1],
        },
      ])
      if (!changed?.count && state !== 'deleting') throw new VivimError('conflict', 'The account is being deleted.')
      cache.delete(did)
      const expired = clustered && new Promise<void>((resolve) => after(CACHE_MS, resolve))
      await Promise.all([applyPending(), expired])
    },
    start: (): void => void tasks.repeat('poll', { everyMs: clustered ? CACHE_MS : RETRY_MS }, poll),
    async stop(): Promise<void> {
      await tasks.stop()
      await exclusive.idle()
    },
  }
}
