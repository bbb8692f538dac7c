/** Keeps each conversation's facts until it changes, because reading them decodes all its messages. */

import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import {
  type AccountRef,
  asOwner,
  type Library,
  READERS_REVISION,
  type StoredRow,
  states,
  type VisibleConversation,
} from '../conversations/index.ts'
import { readFacts, type SessionFacts } from './facts.ts'

export type Versioned = Pick<StoredRow, 'id' | 'version'>
export interface FactsCache {
  of(shown: VisibleConversation): Promise<SessionFacts>
  /** Undefined for those that have not been read since they changed. */
  known(account: Did, rows: readonly Versioned[]): Promise<(SessionFacts | undefined)[]>
  /** Soon erases the facts of conversations that were deleted or have changed. */
  sweep(account: AccountRef): void
}

const SWEEP_DELAY_MS = 1000
const ROWS_PER_STEP = 1000

/** One number for a conversation at one version. It is the sort value, so a sweep decrypts only what it erases. */
const stampOf = ({ id, version }: Versioned): number => (version % 2 ** 21) * 2 ** 31 + (id % 2 ** 31)

export function createFactsCache(context: ContextWith<'clock' | 'scheduler' | 'storage'>, library: Library): FactsCache {
  const tasks = context.scheduler.scope('erasing the facts of deleted sessions')
  const cache = createCache<Versioned & { facts: SessionFacts; revision?: number }>(context, {
    name: 'sessions.facts',
    time: stampOf,
    limits: () => ({ items: 200_000, bytes: 512 * 1024 * 1024 }),
  })

  const known: FactsCache['known'] = async (account, rows) => {
    const stored = await cache.getMany(
      account,
      rows.map(({ id }) => String(id)),
    )
    return stored.map((one, at) =>
      one?.revision === READERS_REVISION && one.version === rows[at]?.version ? one.facts : undefined,
    )
  }

  async function eraseStale({ id, did }: AccountRef): Promise<void> {
    if (await cache.isEmpty(did)) return
    const sql = 'SELECT id, version FROM conversation WHERE account = ? AND state = ?'
    const current = new Set((await context.reader.all<Versioned>(sql, [id, states.shown])).map(stampOf))
    for (let cursor: string | undefined, more = true; more; ) {
      const page = await cache.scan(did, { cursor, limit: ROWS_PER_STEP })
      for (const { sort, open } of page.rows) {
        const stale = current.has(sort) ? undefined : open()
        if (stale) await cache.delete(did, String(stale.id))
      }
      ;[cursor, more] = [page.rows.at(-1)?.cursor, page.more]
    }
  }
  const sweep = (account: AccountRef): void => tasks.soon(account.did, SWEEP_DELAY_MS, () => eraseStale(account))

  return {
    known,
    sweep,
    async of(shown) {
      const { account, row } = shown
      const [stored] = await known(account.did, [row])
      if (stored) return stored
      const facts = await readFacts(library, shown)
      await cache.put(account.did, String(row.id), { id: row.id, version: row.version, facts, revision: READERS_REVISION })
      // It may have been deleted while it was read.
      if ((await library.at(asOwner(account), row.id))?.row.version !== row.version) sweep(account)
      return facts
    },
  }
}
