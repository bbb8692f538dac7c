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

const selectShown = 'SELECT id, source FROM conversation WHERE account = ? AND state = ? AND document = 0'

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
  for (const { id, source } of await reader.all<{ id: number; source: number }>(selectShown, [account.id, states.shown])) {
    if (!isOpen(visible, id)) continue
    shown.add(id)
    bySource.set(source, (bySource.get(source) ?? 0) + 1)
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
    const known = together.get(foldedTag(value)) ?? { value, all: new NumberSet() }
    known.all.addAll(tags.get(value) ?? new NumberSet())
    together.set(foldedTag(value), known)
  }
  return [...together.values()].map(({ value, all }) => ({ value, count: all.countIn(shown) }))
}

const ordered = <T extends { value: string; count: number }>(all: T[]): T[] =>
  all.filter(({ count }) => count > 0).sort((a, b) => b.count - a.count || (a.value < b.value ? -1 : 1))
