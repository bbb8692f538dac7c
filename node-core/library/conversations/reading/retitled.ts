/** Finds the sessions whose title is derived when they are read, and is therefore not in the search index. */
import { setImmediate } from 'node:timers/promises'
import { sources } from '../../../contract/content.ts'
import type { MatchSource } from '../../../ports/search-results.ts'
import { createLocks } from '../../../util/lock.ts'
import { rowsAt } from '../store/load.ts'
import { states } from '../store/tables.ts'
import { createCache } from './cache.ts'
import type { AccountRef, Library } from './read.ts'
import { agentSources } from './session-labels.ts'

type Retitled = Awaited<ReturnType<MatchSource['retitled']>>[number]
/** By local id. */
type Checked = Map<number, { version: number; retitled: Retitled | undefined }>

const CACHE_BYTES = 8 * 1024 * 1024
const BATCH = 100

/** After a commit, only the sessions that have changed are read again. */
export function createRetitled(library: Library, generation: () => number): (account: AccountRef) => Promise<Retitled[]> {
  const cache = createCache<{ generation: number; checked: Checked }>(CACHE_BYTES)
  const inTurn = createLocks()

  async function check(account: AccountRef, before: Checked | undefined): Promise<Checked> {
    const sessions = await library.reader.all<{ id: number; version: number }>(
      'SELECT id, version FROM conversation WHERE account = ? AND state = ? AND source IN (SELECT value FROM json_each(?))',
      [account.id, states.shown, JSON.stringify(agentSources.map((source) => sources.indexOf(source)))],
    )
    const checked: Checked = new Map()
    const changed: number[] = []
    for (const { id, version } of sessions) {
      const known = before?.get(id)
      if (known?.version === version) checked.set(id, known)
      else changed.push(id)
    }
    for (let at = 0; at < changed.length; at += BATCH) {
      await setImmediate()
      for (const row of await rowsAt(library.reader, account.id, changed.slice(at, at + BATCH))) {
        const stored = library.shownOf(account, row)
        if (!stored) continue
        const { title, titleOrdinal: ordinal } = (await library.labels.titled(stored)).head
        const time = Math.floor(row.updated / 1000)
        const retitled = title && title !== stored.head.title ? { conversation: row.id, ordinal, time, title } : undefined
        checked.set(row.id, { version: row.version, retitled })
      }
    }
    return checked
  }

  return (account) =>
    inTurn(`${account.id}`, async () => {
      const now = generation()
      const cached = cache.get(`${account.id}`)
      const checked = cached?.generation === now ? cached.checked : await check(account, cached?.checked)
      cache.set(`${account.id}`, { generation: now, checked }, { size: 100 + 100 * checked.size })
      return [...checked.values()].flatMap(({ retitled }) => retitled ?? [])
    })
}
