/**
 * Stores what was derived from each conversation, encrypted, and brings it up to date when it is read.
 * Invariant: a row is erased once any content that it came from is deleted or undone. It outlives mere growth, so that only new turns are read.
 */
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import { CREDENTIAL_RULES } from '../../text/found-credentials.ts'
import { createLocks } from '../../util/lock.ts'
import {
  type AccountRef,
  hasDamage,
  type Library,
  READERS_REVISION,
  type StoredRow,
  states,
  type VisibleConversation,
  visibleExtent,
} from '../conversations/index.ts'
import type { AssistantText } from '../redaction/index.ts'
import { readFacts, type SessionFacts, type SessionTurns } from './facts.ts'
import { FACTS_COLLECTION, type StoredCredentials } from './stored-credentials.ts'

export type Versioned = Pick<StoredRow, 'id' | 'version'>
interface Parts {
  facts: SessionFacts
  turns: SessionTurns
  /** Lines that have passed the assistant's filter, which may have to read the whole conversation. */
  checked: Map<string, AssistantText>
  credentials: StoredCredentials
}
type Held = Awaited<ReturnType<typeof visibleExtent>>
type Row = Versioned & Partial<Parts> & { revision?: string; held?: Held }

export interface FactsCache {
  of<Part extends 'facts' | 'turns'>(shown: VisibleConversation, part: Part, from?: Library): Promise<Parts[Part]>
  /** Undefined for those that have not been read since they changed. */
  known<Part extends keyof Parts>(account: Did, rows: readonly Versioned[], part: Part): Promise<(Parts[Part] | undefined)[]>
  keep(shown: VisibleConversation, made: Pick<Parts, 'checked'> | Pick<Parts, 'credentials'>): Promise<void>
  /** Soon erases what came from deleted content. */
  sweep(account: AccountRef): void
  /** Runs the waiting sweeps at once. */
  finishSweeps(): Promise<void>
}

/** Raise the first number when a rule of the summary changes. */
export const FACTS_REVISION = `5.${READERS_REVISION}.${CREDENTIAL_RULES}`
const SWEEP_DELAY_MS = 1000
const IDS = 2 ** 31

/** One number for a conversation at one version. It is the sort value, so a sweep decrypts only what has changed. */
const stampOf = ({ id, version }: Versioned): number => (Math.abs(version) % 2 ** 21) * IDS + (id % IDS)
const keyOf = (id: number, part: keyof Parts): string => (part === 'facts' ? `${id}` : `${id}/${part}`)
const parts = ['facts', 'turns', 'checked', 'credentials'] as const

export function createFactsCache(
  context: ContextWith<'accounts' | 'clock' | 'scheduler' | 'storage'>,
  library: Library,
): FactsCache {
  const tasks = context.scheduler.scope('erasing the facts of deleted sessions')
  const cache = createCache<Row>(context, {
    name: FACTS_COLLECTION,
    source: 'derived',
    subject: 'none',
    time: stampOf,
    limits: () => ({ items: 400_000, bytes: 512 * 1024 * 1024 }),
  })
  const inTurn = createLocks()
  /**
   * By account and stamp: the content that rows came from, and the version at which a sweep last found it intact. This spares a sweep
   * decrypting the turns of a long session.
   */
  const extents = new Map<number, Map<number, Pick<Row, 'id' | 'held'> & { checkedAt?: number }>>()

  const heldBy = (account: number, id: number, upTo?: number): Promise<Held> => visibleExtent(context.reader, account, id, upTo)

  async function eraseStale({ id: account, did }: AccountRef): Promise<void> {
    if (!context.accounts().some(({ id }) => id === account) || (await cache.isEmpty(did))) return
    const sql = 'SELECT id, version FROM conversation WHERE account = ? AND state = ?'
    const current = new Map(
      (await context.reader.all<Versioned>(sql, [account, states.shown])).map((row) => [row.id % IDS, stampOf(row)]),
    )
    const before = extents.get(account)
    const kept: NonNullable<typeof before> = new Map()
    for (const stamp of await cache.times(did)) {
      const [now, seen] = [current.get(stamp % IDS), before?.get(stamp)]
      if (now === stamp) {
        if (seen) kept.set(stamp, seen)
        continue
      }
      const { id = 0, held } = seen ?? (await cache.withTime(did, stamp)).find((row) => row.held) ?? {}
      if (now && held && (seen?.checkedAt === now || (await heldBy(account, id, held.last)).sum === held.sum))
        kept.set(stamp, { id, held, checkedAt: now })
      else
        for (const row of await cache.withTime(did, stamp))
          await cache.delete(did, keyOf(row.id, parts.find((part) => row[part]) ?? 'facts'))
    }
    extents.set(account, kept)
  }
  const sweep = (account: AccountRef): void => tasks.soon(account.did, SWEEP_DELAY_MS, () => eraseStale(account))

  const known: FactsCache['known'] = async (account, rows, part) => {
    const stored = await cache.getMany(
      account,
      rows.map(({ id }) => keyOf(id, part)),
    )
    return stored.map((one, at) =>
      one?.revision === FACTS_REVISION && one.version === rows[at]?.version ? one[part] : undefined,
    ) as never
  }

  async function keep(
    { account, row: { id, name, version } }: VisibleConversation,
    made: Partial<Parts>,
    held?: Held,
  ): Promise<void> {
    // A repair brings messages back under the same version.
    if (await hasDamage(context.reader, account.id, name)) return
    const row = { id, version, revision: FACTS_REVISION, ...(held && { held }) }
    await Promise.all(parts.map((part) => made[part] && cache.put(account.did, keyOf(id, part), { ...row, [part]: made[part] })))
    if (held) extents.getOrInsertComputed(account.id, () => new Map()).set(stampOf({ id, version }), { id, held })
    // It may have been deleted while it was read.
    const sql = 'SELECT id FROM conversation WHERE account = ? AND id = ? AND version = ? AND state = ?'
    if (!(await context.reader.get(sql, [account.id, id, version, states.shown]))) sweep(account)
  }

  return {
    known,
    sweep,
    finishSweeps: tasks.idle,
    keep,
    of: (shown, part, from = library) =>
      inTurn(`${shown.account.id}/${shown.row.id}`, async () => {
        const { account, row } = shown
        const [stored] = await known(account.did, [row], part)
        if (stored) return stored
        const held = await heldBy(account.id, row.id)
        const earlier = await cache.get(account.did, keyOf(row.id, 'turns'))
        const made = await readFacts(from, shown, earlier?.revision === FACTS_REVISION ? earlier.turns : undefined)
        await keep(shown, made, held)
        return made[part] as never
      }),
  }
}
