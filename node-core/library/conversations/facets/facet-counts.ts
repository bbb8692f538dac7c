/** Counts the conversations matching each filter value. */

import type { conversations } from '../../../contract/api/library/conversations.ts'
import { sources } from '../../../contract/content.ts'
import type { Output } from '../../../contract/method.ts'
import { isOpen } from '../../../contract/scope.ts'
import type { Library } from '../reading/read.ts'
import type { ScopedAccount } from '../reading/scoped.ts'
import { states } from '../store/tables.ts'
import { NumberSet } from './number-set.ts'
import { foldedTag } from './taggings.ts'

/** A row for each conversation would cost several times as much as a list of their ids. */
const selectShown = `SELECT source, string_agg(CAST(id AS TEXT), ',') AS ids FROM conversation
  WHERE account = ? AND state = ? AND document = 0 GROUP BY source`

/** Values are sorted by descending count, then by name. */
export async function facetCounts(
  { reader, facets, grouping }: Pick<Library, 'reader' | 'facets' | 'grouping'>,
  account: ScopedAccount,
): Promise<Output<(typeof conversations)['facets.get']>> {
  // The first call reads in steps, so the requests that a page makes with this one are answered before the long query below.
  const names = await facets.all(account.id)
  const { projects } = await grouping(account.id)
  const visible = await account.scope()
  const shown = new NumberSet()
  const bySource = new Map<number, number>()
  for (const { source, ids } of await reader.all<{ source: number; ids: string }>(selectShown, [account.id, states.shown])) {
    const open = ids
      .split(',')
      .map(Number)
      .filter((id) => isOpen(visible, id))
    shown.addAll(open)
    bySource.set(source, open.length)
  }
  return {
    sources: ordered(
      [...bySource].flatMap(([source, count]) => {
        const value = sources[source]
        return value ? [{ value, count }] : []
      }),
    ),
    models: ordered([...names.model].map(([value, set]) => ({ value, count: set.countIn(shown) }))),
    projects: ordered(
      [...projects.values()].map(({ id, name, services, members }) => ({
        value: name ?? (services[0]?.id.slice(0, 200).trim() || id),
        id,
        count: members.filter((local) => shown.has(local)).length,
      })),
    ),
    tags: ordered(foldedCounts(names.tag, shown)),
  }
}

/** Counts tags case-insensitively, under their most common spelling. */
function foldedCounts(tags: ReadonlyMap<string, NumberSet>, shown: NumberSet): { value: string; count: number }[] {
  const spelled = ordered([...tags].map(([value, set]) => ({ value, count: set.countIn(shown) })))
  const together = new Map<string, { value: string; all: NumberSet }>()
  for (const { value } of spelled) {
    const known = together.getOrInsertComputed(foldedTag(value), () => ({ value, all: new NumberSet() }))
    known.all.addAll(tags.get(value) ?? new NumberSet())
  }
  return [...together.values()].map(({ value, all }) => ({ value, count: all.countIn(shown) }))
}

const ordered = <T extends { value: string; count: number }>(all: T[]): T[] =>
  all.filter(({ count }) => count > 0).sort((a, b) => b.count - a.count || (a.value < b.value ? -1 : 1))
