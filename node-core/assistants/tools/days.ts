/** The dates in the tools' arguments and results. They are days in the node's time zone. */

import { VivimError } from '../../contract/errors.ts'
import { dateOf, edgeOf } from '../../text/dates.ts'

/** A day or a time, in ISO 8601. */
export type IsoDate = `${number}-${string}`

const named: Record<string, string> = { today: '0d', yesterday: '1d' }
const twoDigits = (number: number): string => String(number).padStart(2, '0')

export const DATE_FORMS = 'YYYY-MM-DD, YYYY-MM, today, yesterday, or 7d for seven days ago'

export function dayOf(time: number): IsoDate {
  const date = new Date(time)
  return `${date.getFullYear()}-${twoDigits(date.getMonth() + 1)}-${twoDigits(date.getDate())}` as IsoDate
}

/** The start of `from`, or the end of `to`. Error: `bad-request`. */
export function timeOf(argument: 'from' | 'to', given: string, now: number): number {
  const text = given.trim().toLowerCase()
  const edge = argument === 'from' ? 'start' : 'end'
  const [, ago] = /^(\d{1,4})d$/.exec(named[text] ?? text) ?? []
  const today = new Date(now)
  const date = ago ? { year: today.getFullYear(), month: today.getMonth() + 1, day: today.getDate() - Number(ago) } : dateOf(text)
  // Models often add a time of day.
  const time = date ? edgeOf(date, edge) : text[10] === 't' && dateOf(text.slice(0, 10)) ? Date.parse(given) : Number.NaN
  if (Number.isNaN(time)) throw new VivimError('bad-request', `${argument}: give ${DATE_FORMS}. Today is ${dayOf(now)}.`)
  return Math.max(0, time)
}
