/** Finds the conversations whose title is derived when they are read, and is therefore not in the search index. */
import { LRUCache } from 'lru-cache'
import type { MatchSource } from '../../../ports/search-results.ts'
import { mapInSteps } from '../../../util/in-steps.ts'
import { createLocks } from '../../../util/lock.ts'
import { rowsAt, type StoredRow } from '../store/load.ts'
import { states } from '../store/tables.ts'
import type { AccountRef, Library } from './read.ts'

type Retitled = Awaited<ReturnType<MatchSource['retitled']>>[number]
interface Known {
  generation: number
  /** Conversations up to this log position have been read. */
  version: number
  /** By local id. */
  titles: Map<number, Retitled>
}

const MAX_ACCOUNTS = 20
const ROWS_PER_STEP = 100
/** The condition lists every state, so that SQLite can use the list's index. */
const selectChanged = `SELECT id, version FROM conversation
  WHERE account = ? AND state IN (${Object.values(states).join()}) AND document = 0 AND version > ?`

/** After a commit, only the conversations that have changed are read again. */
export function createRetitled(library: Library, generation: () => number): (account: AccountRef) => Promise<Retitled[]> {
  const known = new LRUCache<string, Known>({ max: MAX_ACCOUNTS })
  const inTurn = createLocks()

  async function derivedTitle(account: AccountRef, row: StoredRow): Promise<Retitled | undefined> {
    const stored = library.shownOf(account, row)
    if (!stored) return undefined
    const { title, titleOrdinal: ordinal } = (await library.labels.titled(stored)).head
    const time = Math.floor(row.updated / 1000)
    return title && title !== stored.head.title ? { conversation: row.id, ordinal, time, title } : undefined
  }

  async function updated(account: AccountRef, { version, titles }: Omit<Known, 'generation'>): Promise<Known> {
    const now = generation()
    const changed = await library.reader.all<{ id: number; version: number }>(selectChanged, [account.id, version])
    await mapInSteps(changed, ROWS_PER_STEP, async (some) => {
      const locals = some.map(({ id }) => id)
      for (const local of locals) titles.delete(local)
      for (const row of await rowsAt(library.reader, account.id, locals)) {
        const retitled = await derivedTitle(account, row)
        if (retitled) titles.set(row.id, retitled)
      }
      return []
    })
    return { generation: now, version: changed.reduce((last, row) => Math.max(last, row.version), version), titles }
  }

  return (account) =>
    inTurn(account.did, async () => {
      const before = known.get(account.did)
      const current =
        before?.generation === generation() ? before : await updated(account, before ?? { version: -1, titles: new Map() })
      known.set(account.did, current)
      return [...current.titles.values()]
    })
}
