/** Groups sessions by local day, and within a day by project. */
import { lastMessageOf } from '../../../../node-core/contract/library/last-message.ts'
import type { Summary } from '../../../queries/library/listing.ts'

export interface Day {
  /** Its midnight. */
  start: number
  /** The sessions of each project. Those of no project are last. */
  projects: [id: string | null, sessions: Summary[]][]
}

const MAX_FIRST_DAYS = 4

export function midnight(time: number, daysBefore = 0): number {
  const date = new Date(time)
  return new Date(date.getFullYear(), date.getMonth(), date.getDate() - daysBefore).getTime()
}

/** `sessions` are newest first. Undated ones are left out. */
export function daysOf(sessions: readonly Summary[]): Day[] {
  const dated = sessions.filter((one) => lastMessageOf(one) !== null)
  return [...Map.groupBy(dated, (one) => midnight(lastMessageOf(one) ?? 0))].map(([start, ofDay]) => ({
    start,
    projects: [...Map.groupBy(ofDay, ({ projectId }) => projectId)].sort(([a], [b]) => Number(a === null) - Number(b === null)),
  }))
}

/** How many days are shown at first: back to yesterday and to the last visit, and at least the latest one. */
export function firstDays(days: readonly Day[], now: number, unread: ReadonlySet<string>): number {
  const hasNews = ({ projects }: Day): boolean => projects.some(([, sessions]) => sessions.some(({ id }) => unread.has(id)))
  const last = days.slice(0, MAX_FIRST_DAYS).findLastIndex((day) => day.start >= midnight(now, 1) || hasNews(day))
  return Math.max(last + 1, 1)
}
