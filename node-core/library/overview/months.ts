/** Counts conversations by month and assistant, from indexes alone. */
import type { libraryOverview } from '../../contract/api/library/overview.ts'
import { sources } from '../../contract/content.ts'
import { DAY, HOUR, MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Output } from '../../contract/method.ts'
import type { Reader } from '../../ports/storage.ts'
import { states } from '../conversations/index.ts'

export type Months = Output<(typeof libraryOverview)['library.months']>

const listed = `FROM conversation WHERE account = ? AND state = ${states.shown} AND document = 0`
/** An unknown date is stored as 0. The index `conversation_dated` applies only to a query that repeats its condition. */
const dated = `${listed} AND updated <> 0`
const selectSource = `SELECT min(source) AS value ${dated} AND source > ?`
const selectNext = `SELECT min(updated) AS value ${dated} AND source = ? AND updated >= ?`
const selectCount = `SELECT count(*) AS value ${dated} AND source = ? AND updated >= ? AND updated < ?`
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
  const numberOf = async (sql: string, ...parameters: number[]): Promise<number | undefined> =>
    (await reader.get<{ value: number | null }>(sql, [account, ...parameters]))?.value ?? undefined
  const ends = new Map<string, number>()
  const items: Months['items'] = []
  for (let source = await numberOf(selectSource, -1); source !== undefined; source = await numberOf(selectSource, source))
    for (let from = 1; ;) {
      const time = await numberOf(selectNext, source, from)
      if (!time || time >= LATEST) break
      const month = monthAt(time)
      const end = ends.getOrInsertComputed(month, () => endOf(month, monthAt))
      from = Math.max(time + 1, end)
      items.push({ month, source: sources[source] ?? 'vivim', count: (await numberOf(selectCount, source, time, from)) ?? 0 })
    }
  const undated = async (condition: string, time: number): Promise<number> =>
    (await numberOf(`SELECT count(*) AS value ${listed} AND ${condition}`, time)) ?? 0
  return {
    items: items.sort((a, b) => a.month.localeCompare(b.month)),
    next: null,
    undated: (await undated('updated < ?', 1)) + (await undated('updated >= ?', LATEST)),
  }
}
