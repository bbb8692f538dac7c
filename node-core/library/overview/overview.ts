/** Handlers for `contract/api/library/overview.ts`. Subjects are kept only in memory. */
import type { OpenAccount } from '../../base/accounts.ts'
import type { ContextWith, Feature } from '../../base/feature.ts'
import { type libraryOverview, MIN_FOR_SUBJECTS } from '../../contract/api/library/overview.ts'
import { toBase32 } from '../../contract/ids.ts'
import { createLocks } from '../../util/lock.ts'
import { headOf, type Library, rowsAt, states } from '../conversations/index.ts'
import type { FoundSubject, SelectInput } from '../search/index.ts'
import { countMonths, type Months } from './months.ts'

interface OverviewDeps {
  library: Library
  /** Increases with every commit. */
  generation(): number
  select(account: OpenAccount, input: SelectInput, signal: AbortSignal): Promise<number[]>
  subjects(account: OpenAccount, conversations: number[], signal: AbortSignal): Promise<FoundSubject[]>
}
interface Known {
  /** The log position of the latest change to a conversation when the subjects were found, and when they were counted. */
  foundAt: number
  countedAt: number
  conversations: number
  items: (FoundSubject & { id: string; count: number })[]
}

/** A larger library's subjects come from this many conversations, spread evenly over its dates. */
const MAX_READ = 2000
/** Subjects are found again once this part of the library has changed. Until then, they are only counted again. */
const MAX_CHANGED = 0.05

const shown = `FROM conversation WHERE account = ? AND state = ${states.shown} AND document = 0`

export function createLibraryOverview(
  context: ContextWith<'accountOf' | 'changes' | 'scheduler'>,
  { library: { reader, keysOf }, generation, select, subjects }: OverviewDeps,
): Feature<typeof libraryOverview> {
  const scheduler = context.scheduler.scope('finding the library’s subjects')
  const months = new Map<number, { key: string; counts: Months }>()
  const known = new Map<number, Known>()
  const inTurn = createLocks()

  const idsOf = async (sql: string, ...parameters: number[]): Promise<number[]> =>
    (await reader.all<{ id: number }>(sql, parameters)).map(({ id }) => id)
  /** The condition lists every state, so that SQLite can use the list's index. */
  const anyState = `FROM conversation WHERE account = ? AND state IN (${Object.values(states).join()}) AND document = 0`
  const lastChange = async (account: number): Promise<number> =>
    (await reader.get<{ at: number | null }>(`SELECT max(version) AS at ${anyState}`, [account]))?.at ?? 0

  /** Undefined if a word of the subjects may be gone from the library, or if much has changed. */
  async function stillValid(account: number, now: number): Promise<Known | undefined> {
    const before = known.get(account)
    if (!before || before.countedAt === now) return before
    const changed = await idsOf(`SELECT id ${anyState} AND version > ?`, account, before.foundAt)
    const isKept =
      now > before.countedAt &&
      changed.length <= MAX_CHANGED * before.conversations &&
      (await rowsAt(reader, account, changed)).every(
        (row) => row.state === states.shown && !headOf(account, keysOf(account), row)?.edits.title,
      )
    if (!isKept) known.delete(account)
    return isKept ? before : undefined
  }

  const workOut = (account: OpenAccount): Promise<void> =>
    inTurn(account.id, async () => {
      const { signal } = scheduler
      const now = await lastChange(account.id)
      const before = await stillValid(account.id, now)
      if (before?.countedAt === now) return
      const all = before ? [] : await idsOf(`SELECT id ${shown} ORDER BY updated, id`, account.id)
      const read = all.filter((_, at) => (at * MAX_READ) % all.length < MAX_READ)
      const found = before?.items ?? (await subjects(account, read, signal))
      const items = await Array.fromAsync(found, async ({ name, q }) => ({
        id: toBase32(keysOf(account.id).keyed('subject', q)),
        name,
        q,
        count: (await select(account, { q }, signal)).length,
      }))
      known.set(account.id, { foundAt: now, conversations: all.length, ...before, countedAt: now, items })
    })

  return {
    handlers: {
      async 'library.months'({ timeZone }, call) {
        const [{ id }, key] = [context.accountOf(call.account), `${generation()} ${timeZone}`]
        const before = months.get(id)
        const counts = before?.key === key ? before.counts : await countMonths(reader, id, timeZone)
        months.set(id, { key, counts })
        return counts
      },
      async 'library.subjects'({ wait }, call) {
        const account = context.accountOf(call.account)
        if ((await idsOf(`SELECT id ${shown} LIMIT ?`, account.id, MIN_FOR_SUBJECTS)).length < MIN_FOR_SUBJECTS) {
          known.delete(account.id)
          return { items: [], next: null }
        }
        if (wait) await workOut(account)
        const now = await lastChange(account.id)
        const current = await stillValid(account.id, now)
        if (current?.countedAt !== now)
          scheduler.run(String(account.id), async () => {
            await workOut(account)
            if (JSON.stringify(known.get(account.id)?.items) !== JSON.stringify(current?.items))
              context.changes.announce(account.did, [{ kind: 'library' }])
          })
        return current ? { items: current.items, next: null } : { items: [], next: null, pending: true }
      },
    },
    closeAccount({ id }: OpenAccount): void {
      scheduler.cancel(String(id))
      months.delete(id)
      known.delete(id)
    },
    stop: () => scheduler.stop(),
  }
}
