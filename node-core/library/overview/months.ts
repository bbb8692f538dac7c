/** Counts conversations by month and assistant, from the list's index alone. */
import type { libraryOverview } from '../../contract/api/library/overview.ts'
import { sources } from '../../contract/content.ts'
import { DAY, HOUR, MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Output } from '../../contract/method.ts'
import type { Reader } from '../../ports/storage.ts'
import { states } from '../conversations/index.ts'

export type Months = Output<(typeof libraryOverview)['library.months']>

const listed = `FROM conversation WHERE account = ? AND state = ${states.shown} AND document = 0`
const selectNext = `SELECT min(updated) AS time ${listed} AND updated >= ?`
const selectCounts = `SELECT source, count(*) AS count ${listed} AND updated >= ? AND updated < ? GROUP BY source ORDER BY source`
/** A later date is a fault of the export. */
const LATEST = Date.UTC(2200, 0)

function monthsIn(timeZone: string): (time: number) => string {
  try {
    const format = new Intl.DateTimeFormat('en-US', { timeZone, year: 'numeric', month: '2-digit' })
    return (time) => format.format(time).split('/').reverse().join('-')
  } catch {
    throw new VivimError('bad-request', 'timeZone: is not a known time zone.')
  }
}

/** Every zone's offset is a multiple of a quarter of an hour, so its month ends on one. */
function endOf(month: string, monthAt: (time: number) => string): number {
  let end = Date.UTC(Number(month.slice(0, 4)), Number(month.slice(5))) - DAY
  for (const step of [4 * HOUR, HOUR, 15 * MINUTE]) while (monthAt(end + step) <= month) end += step
  return end + 15 * MINUTE
}

export async function countMonths(reader: Reader, account: number, timeZone: string): Promise<Months> {
  const monthAt = monthsIn(timeZone)
  const items: Months['items'] = []
  // An unknown date is stored as 0.
  for (let from = 1; ;) {
    const time = (await reader.get<{ time: number | null }>(selectNext, [account, from]))?.time
    if (!time || time >= LATEST) break
    const month = monthAt(time)
    from = Math.max(time + 1, endOf(month, monthAt))
    for (const { source, count } of await reader.all<{ source: number; count: number }>(selectCounts, [account, time, from]))
      items.push({ month, source: sources[source] ?? 'vivim', count })
  }
  const undated = async (condition: string, time: number): Promise<number> =>
    (await reader.get<{ count: number }>(`SELECT count(*) AS count ${listed} AND ${condition}`, [account, time]))?.count ?? 0
  return { items, next: null, undated: (await undated('updated < ?', 1)) + (await undated('updated >= ?', LATEST)) }
}
