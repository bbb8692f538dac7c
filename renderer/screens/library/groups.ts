/** Flattens conversations and date headings into rows. */
import type { ConversationId } from '../../../node-core/contract/ids.ts'

/** A date group. `month` is the timestamp of its first day. */
export type Span = { of: 'starred' | 'today' | 'yesterday' | 'week' | 'unknown' } | { of: 'month'; month: number }

export interface Dated {
  readonly id: ConversationId
  readonly time: number | null
  /** It stands above the dates, with the other starred ones. */
  readonly isPinned?: boolean
}
export type Row<Item extends Dated> = { kind: 'heading'; span: Span } | { kind: 'item'; item: Item; at: number }

/** Groups newest-first `items` by local date. `firstDay` starts the week: 1 is Monday, 7 is Sunday. */
export function rowsOf<Item extends Dated>(items: readonly Item[], now: number, firstDay: number): Row<Item>[] {
  const spanOf = spansBefore(now, firstDay)
  const rows: Row<Item>[] = []
  let before: Span | undefined
  for (const [at, item] of items.entries()) {
    const span: Span = item.isPinned ? { of: 'starred' } : spanOf(item.time)
    if (!before || !sameSpan(before, span)) rows.push({ kind: 'heading', span })
    before = span
    rows.push({ kind: 'item', item, at })
  }
  return rows
}

const sameSpan = (a: Span, b: Span): boolean => a.of === b.of && (a.of !== 'month' || (b.of === 'month' && a.month === b.month))

function spansBefore(now: number, firstDay: number): (time: number | null) => Span {
  const today = new Date(now)
  const day = (days: number) => new Date(today.getFullYear(), today.getMonth(), today.getDate() - days).getTime()
  const starts = { ahead: day(-2), today: day(0), yesterday: day(1), week: day((today.getDay() - firstDay + 7) % 7) }
  let month = { start: Number.POSITIVE_INFINITY, end: Number.POSITIVE_INFINITY }
  return (time) => {
    if (time === null) return { of: 'unknown' }
    // Far-future timestamps from a wrong clock are grouped by month.
    if (time >= starts.today && time < starts.ahead) return { of: 'today' }
    if (time >= starts.yesterday && time < starts.today) return { of: 'yesterday' }
    if (time >= starts.week && time < starts.today) return { of: 'week' }
    if (time < month.start || time >= month.end) {
      const date = new Date(time)
      month = {
        start: new Date(date.getFullYear(), date.getMonth()).getTime(),
        end: new Date(date.getFullYear(), date.getMonth() + 1).getTime(),
      }
    }
    return { of: 'month', month: month.start }
  }
}

/** The locale's first day of the week, defaulting to Monday. */
export function firstDayOf(locale: string): number {
  // Missing from TypeScript's types. Browsers have either the method or the property.
  type Week = { getWeekInfo?: () => { firstDay: number }; weekInfo?: { firstDay: number } }
  const known: Intl.Locale & Week = new Intl.Locale(locale)
  return known.getWeekInfo?.().firstDay ?? known.weekInfo?.firstDay ?? 1
}
