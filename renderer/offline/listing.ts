/** Offline equivalents of the node's listing, filtering and facet counts. */

import type { z } from 'zod'
import type { conversations } from '../../node-core/contract/api/library/conversations.ts'
import type { Cursor } from '../../node-core/contract/ids.ts'
import { lastMessageOf } from '../../node-core/contract/library/last-message.ts'
import type { Output } from '../../node-core/contract/method.ts'
import type { Head } from './cache.ts'

type List = (typeof conversations)['conversations.list']
export type Filters = Omit<z.output<List['input']>, 'order' | 'cursor' | 'limit'>

/** Whether a conversation matches all filters. */
export function matchesFilters(head: Head, filters: Filters): boolean {
  const { source, model, project, tag, from, to } = filters
  const any = (wanted: readonly string[] | undefined, has: readonly string[]) =>
    !wanted || wanted.some((one) => has.some((other) => folded(one) === folded(other)))
  if (source && !source.includes(head.source)) return false
  if (!any(model, head.models) || !any(tag, head.tags) || !any(filters.made, head.made ?? [])) return false
  if (
    !any(
      project,
      [head.projectId, head.projectName, head.project].flatMap((one) => one ?? []),
    )
  )
    return false
  if (from !== undefined && (lastMessageOf(head) ?? 0) < from) return false
  if (to !== undefined && (head.created ?? 0) >= to) return false
  if (filters.lastBefore !== undefined && (lastMessageOf(head) ?? 0) >= filters.lastBefore) return false
  // The copy knows only the sum of prompts and answers.
  const questions = Math.ceil((head.length ?? head.messages) / 2)
  if (questions < (filters.minQuestions ?? 0) || questions > (filters.maxQuestions ?? questions)) return false
  if (filters.import !== undefined && !head.imports.includes(filters.import)) return false
  return (['archived', 'starred', 'inferred', 'private'] as const).every(
    (name) => filters[name] === undefined || filters[name] === head[name],
  )
}

/** Names are case-insensitive, as on the node. */
const folded = (name: string): string => name.normalize('NFKC').toLowerCase()

/** A page of cached conversations, newest first. */
export function listCached(heads: readonly Head[], input: z.output<List['input']>): Output<List> {
  const { order, cursor, limit, ...filters } = input
  const chosen = heads.filter((head) => head.kind === null && matchesFilters(head, filters))
  const timeOf = (head: Head): number => (order === 'created' ? head.created : lastMessageOf(head)) ?? 0
  chosen.sort((a, b) => timeOf(b) - timeOf(a) || (a.id < b.id ? 1 : -1))
  const from = offsetIn(cursor)
  return { items: chosen.slice(from, from + limit), next: from + limit < chosen.length ? cursorFor(from + limit) : null }
}

/** Facet counts, most frequent first. */
export function facetsOf(heads: readonly Head[]): Output<(typeof conversations)['facets.get']> {
  const names = new Map(heads.map(({ projectId, projectName, project }) => [projectId, projectName ?? project]))
  return {
    sources: counted(heads.map(({ source }) => source)),
    models: counted(heads.flatMap(({ models }) => models)),
    projects: counted(heads.flatMap(({ projectId }) => projectId ?? [])).map(({ value: id, count }) => ({
      id,
      value: names.get(id) ?? id,
      count,
    })),
    tags: counted(heads.flatMap(({ tags }) => tags)),
  }
}

function counted<T extends string>(values: readonly T[]): { value: T; count: number }[] {
  const counts = new Map<T, number>()
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1)
  return [...counts].map(([value, count]) => ({ value, count })).sort((a, b) => b.count - a.count)
}

/** Offline cursors have their own prefix. A cursor from the node restarts the list. */
export const cursorFor = (offset: number): Cursor => `held-${offset}` as Cursor
export const offsetIn = (cursor: Cursor | undefined): number => Number(/^held-(\d{1,9})$/.exec(cursor ?? '')?.[1] ?? 0)
