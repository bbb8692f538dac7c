/** Notes which shared rows have changed, in order. Values are read when they are sent, so a deleted one leaves no copy here. */
import { z } from 'zod'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { RowKind } from '../../base/shared-rows.ts'
import type { Did } from '../../contract/ids.ts'
import { createLocks } from '../../util/lock.ts'
import { fromCbor, toCbor } from '../delivery/index.ts'
import type { RowChange } from './update.ts'

const MAX_ENTRIES = 20_000
const PAGE_BYTES = 512 * 1024
const MAJOR = 'major'

type Entry = Omit<RowChange, 'value'> & { isMinor: boolean }
export interface Journal {
  note(account: Did, kind: RowKind, key: string): Promise<void>
  /** Notes the existing rows that a new computer needs. */
  noteExisting(account: Did): Promise<void>
  /** The time of the latest change that is worth a mail. */
  latest(account: Did): Promise<number>
  /** A page of changes, oldest first. */
  after(account: Did, time: number): Promise<{ rows: RowChange[]; more: boolean }>
  /** `seen` is how far the sender had this computer's changes. */
  apply(account: Did, change: RowChange, seen: number): Promise<void>
}

export function createJournal(context: ContextWith<'clock' | 'sharedRows' | 'storage'>): Journal {
  const { kinds } = context.sharedRows
  const entries = createCache<Entry>(context, {
    name: 'computers.change',
    source: 'none',
    subject: 'none',
    time: ({ time }) => time,
    groups: ({ isMinor }) => (isMinor ? [] : [MAJOR]),
    limits: () => ({ items: MAX_ENTRIES, bytes: Infinity }),
  })
  const exclusive = createLocks()
  const newest = async (account: Did, group?: string): Promise<number> =>
    (await entries.scan(account, { group, limit: 1 })).rows[0]?.sort ?? 0

  const note: Journal['note'] = (account, { name: kind, isMinor = false }, key) =>
    exclusive(account, async () => {
      const time = Math.max(context.clock.now(), (await newest(account)) + 1)
      await entries.put(account, `${kind}\0${key}`, { kind, key, time, isMinor })
    })

  return {
    note,
    latest: (account) => newest(account, MAJOR),
    async noteExisting(account) {
      for (const kind of kinds.values()) for (const key of (await kind.keys?.(account)) ?? []) await note(account, kind, key)
    },
    async after(account, since) {
      const later = await exclusive(account, async () => {
        const limit = await entries.count(account, { after: since })
        return (await entries.scan(account, { limit })).rows.reverse()
      })
      const rows: RowChange[] = []
      let size = 0
      for (const { kind, key, time } of later.values().flatMap(({ open }) => [open() ?? []].flat())) {
        if (size >= PAGE_BYTES) return { rows, more: true }
        const found = await kinds.get(kind)?.read(account, key)
        const value = found === undefined ? undefined : toCbor(found)
        rows.push({ kind, key, time, value })
        size += kind.length + key.length + (value?.length ?? 0)
      }
      return { rows, more: false }
    },
    async apply(account, { kind, key, time, value }, seen) {
      const own = await entries.get(account, `${kind}\0${key}`)
      if (own && own.time > Math.max(time, seen)) return
      await kinds.get(kind)?.write(account, key, value && fromCbor(z.unknown(), value))
    },
  }
}
