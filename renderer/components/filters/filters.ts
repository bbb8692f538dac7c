/** Filters for conversation lists and search results. */
import type { SavedSearch } from '../../../node-core/contract/api/library/saved-searches.ts'
import type { Role, Source } from '../../../node-core/contract/content.ts'
import type { ImportId } from '../../../node-core/contract/ids.ts'
import type { MadeKind } from '../../../node-core/contract/library/made.ts'

/** Periods ending today, or a custom date range. */
export const periods = ['any', 'week', 'month', 'year', 'custom'] as const
export type Period = (typeof periods)[number]
export const archivedChoices = ['hidden', 'only', 'both'] as const

export const questionChoices = ['any', 'one', 'few', 'many'] as const
const questionRanges = {
  any: {},
  one: { minQuestions: 1, maxQuestions: 1 },
  few: { minQuestions: 2, maxQuestions: 5 },
  many: { minQuestions: 6 },
} as const

export interface Filters {
  readonly source: readonly Source[]
  readonly model: readonly string[]
  readonly project: readonly string[]
  readonly tag: readonly string[]
  readonly made: readonly MadeKind[]
  readonly period: Period
  /** Inclusive bounds of a custom period, such as `2026-03-31`. Empty means unbounded. */
  readonly first: string
  readonly last: string
  /** The month of the last message, such as `2026-03`, which a bar of the overview sets. Empty means any. */
  readonly month: string
  readonly questions: (typeof questionChoices)[number]
  readonly starred: boolean
  readonly archived: (typeof archivedChoices)[number]
  /** Whether the thread was reconstructed on import. Undefined matches both. */
  readonly inferred: boolean | undefined
  /** Applies only to message search. */
  readonly role: readonly Role[]
  readonly import: ImportId | undefined
}

/** Multi-value filters. */
export const facets = ['source', 'model', 'project', 'tag'] as const
export type Facet = (typeof facets)[number]

const none: Filters = {
  source: [],
  model: [],
  project: [],
  tag: [],
  made: [],
  period: 'any',
  first: '',
  last: '',
  month: '',
  questions: 'any',
  starred: false,
  archived: 'hidden',
  inferred: undefined,
  role: [],
  import: undefined,
}
/** The library hides archived conversations by default. */
export const libraryDefaults: Filters = none
/** Search includes archived conversations. */
export const searchDefaults: Filters = { ...none, archived: 'both' }

/** Counts filters that differ from `defaults`. Each list value counts separately. */
export function countFilters(filters: Filters, defaults: Filters): number {
  const lists = [...facets, 'role' as const, 'made' as const].reduce((sum, name) => sum + filters[name].length, 0)
  const single = ['period', 'month', 'questions', 'starred', 'archived', 'inferred', 'import'] as const
  return lists + single.filter((name) => filters[name] !== defaults[name]).length
}

/** The filters that differ from `defaults`, as a saved search holds them. Undefined if none does. */
export function changedFilters(filters: Filters, defaults: Filters): SavedSearch['filters'] {
  const dated = filters.period === 'custom' ? filters : { ...filters, first: '', last: '' }
  const names = (Object.keys(defaults) as (keyof Filters)[]).filter((name) => String(dated[name]) !== String(defaults[name]))
  return names.length > 0 ? Object.fromEntries(names.map((name) => [name, dated[name]])) : undefined
}

/** Toggles a value in a list filter. */
export function toggled<Name extends Facet | 'role' | 'made'>(
  filters: Filters,
  name: Name,
  value: Filters[Name][number],
): Filters {
  const list: readonly string[] = filters[name]
  return { ...filters, [name]: list.includes(value) ? list.filter((one) => one !== value) : [...list, value] }
}

/** Converts active filters to API input. `now` is Unix ms. Periods start at local midnight, so the result is stable all day. */
export function filterInput(filters: Filters, now: number) {
  const { from, to } = spanOf(filters, now)
  return {
    ...(filters.source.length > 0 && { source: [...filters.source] }),
    ...(filters.model.length > 0 && { model: [...filters.model] }),
    ...(filters.project.length > 0 && { project: [...filters.project] }),
    ...(filters.tag.length > 0 && { tag: [...filters.tag] }),
    ...(filters.made.length > 0 && { made: [...filters.made] }),
    ...(from !== undefined && { from }),
    ...(to !== undefined && { to }),
    ...monthOf(filters.month, from),
    ...questionRanges[filters.questions],
    ...(filters.starred && { starred: true }),
    ...(filters.archived !== 'both' && { archived: filters.archived === 'only' }),
    ...(filters.inferred !== undefined && { inferred: filters.inferred }),
    ...(filters.import !== undefined && { import: filters.import }),
  }
}

/** The range [from, to) in Unix ms. Invalid dates are ignored. */
function spanOf({ period, first, last }: Filters, now: number): { from?: number; to?: number } {
  if (period === 'any') return {}
  const today = new Date(now)
  const start = (days: number) => new Date(today.getFullYear(), today.getMonth(), today.getDate() - days).getTime()
  if (period === 'week') return { from: start(6) }
  if (period === 'month') return { from: start(29) }
  if (period === 'year') return { from: start(364) }
  const from = startOfDay(first, 0)
  const to = startOfDay(last, 1)
  return { ...(from !== undefined && { from }), ...(to !== undefined && { to }) }
}

function monthOf(month: string, from = 0): { from?: number; lastBefore?: number } {
  const [year, number] = month.split('-').map(Number)
  if (!year || !number) return {}
  return { from: Math.max(from, 1, new Date(year, number - 1).getTime()), lastBefore: new Date(year, number).getTime() }
}

function startOfDay(day: string, later: number): number | undefined {
  const found = /^(\d{4})-(\d{2})-(\d{2})$/.exec(day)
  if (!found) return undefined
  const time = new Date(Number(found[1]), Number(found[2]) - 1, Number(found[3]) + later).getTime()
  return time >= 0 ? time : undefined
}
