/** Turns the writes of updates into events, and lets concurrent updates share them. */
import type { PartOf } from '../../contract/events.ts'
import type { Change, ChangedRecord } from '../../log/append.ts'
import type { Query } from '../../ports/storage.ts'
import { groupCalls } from '../../util/group-calls.ts'

export interface Writes {
  recorded: PartOf<'social.recorded'>[]
  /** The digests of the versions to erase. */
  replaced: Uint8Array[]
  changed: ChangedRecord[]
  queries: Query[]
  allowance: number
}
type Append = (changes: readonly Change[], queries: readonly Query[]) => Promise<unknown>

/** Keeps an event of maximum-size parts within one sync page. */
const PARTS_PER_EVENT = 16
const DIGESTS_PER_TOMBSTONE = 5000
const UPDATES_PER_COMMIT = 32

export function createCommits(append: Append): Record<'alone' | 'shared', (writes: Writes) => Promise<unknown>> {
  const commit = (updates: readonly Writes[]): Promise<unknown> =>
    append(
      changesOf(updates),
      updates.flatMap(({ queries }) => queries),
    )
  const groups = new Map<string, (writes: Writes) => Promise<unknown>>()
  return {
    alone: (writes) => commit([writes]),
    shared(writes) {
      // The quota and the disk's reserve treat an append as a whole, so only updates with the same rights share one.
      const kind = `${writes.allowance} ${writes.replaced.length > 0}`
      const group = groups.getOrInsertComputed(kind, () =>
        groupCalls<Writes, unknown>(UPDATES_PER_COMMIT, (all) => commit(all).then(() => all)),
      )
      return group(writes)
    },
  }
}

function changesOf(updates: readonly Writes[]): Change[] {
  const events: PartOf<'social.recorded'>[][] = []
  // An update that fits one event is never split, so that other devices get all of it or nothing.
  for (const parts of updates.flatMap(({ recorded }) => slices(recorded, PARTS_PER_EVENT))) {
    const last = events.at(-1)
    if (last && last.length + parts.length <= PARTS_PER_EVENT) last.push(...parts)
    else events.push(parts)
  }
  const replaced = updates.flatMap((update) => update.replaced)
  const allowance = updates[0]?.allowance ?? 1
  const changes: Change[] = [
    ...events.map((parts) => ({ type: 'social.recorded' as const, parts, allowance })),
    ...slices(replaced, DIGESTS_PER_TOMBSTONE).map((chunks) => ({ type: 'social.erased' as const, parts: [{ chunks }] })),
  ]
  for (const [index, change] of changes.entries()) change.records = index === 0 ? updates.flatMap(({ changed }) => changed) : []
  return changes
}

const slices = <T>(items: readonly T[], size: number): T[][] =>
  Array.from({ length: Math.ceil(items.length / size) }, (_, n) => items.slice(n * size, (n + 1) * size))
