/**
 * Parses timestamps written for people, such as `Jan 15, 2024, 12:33:45 PM UTC`, `15.01.24 12:33` and
 * `2024年1月15日 下午1:02:03 CST`.
 */
import { MINUTE } from '../../../contract/durations.ts'
import { afternoon, monthIn, morning, zoneOffset } from './date-names.ts'

export type DateOrder = 'day-first' | 'month-first'

export interface WrittenTime {
  /** Unix milliseconds. A missing or unknown zone counts as UTC. */
  time: number
  /** The time with its zone ignored. */
  wallClock: number
  /** An unknown zone name. */
  zone?: string
  /** The order that a numeric date proves, or `ambiguous` if the other order gives another valid date. */
  order?: DateOrder | 'ambiguous'
}

const clock = /(\d{1,2}):(\d{2})(?::(\d{2})(?:[.,]\d+)?)?/
const dottedClock = /(?<=\s)(\d{1,2})\.(\d{2})(?:\.(\d{2}))?(?![\d.])/
const zoneAtEnd = /(?:(?:GMT|UTC)?\s*([+\-−])(\d{1,2})(?::?(\d{2}))?|(\p{Lu}{1,5}))$/u

/** Parses text that holds only a date, with an optional time. `assumed` applies to ambiguous numeric dates. */
export function parseWrittenTime(written: string, assumed: DateOrder = 'day-first'): WrittenTime | undefined {
  if (written.length > 80) return undefined
  const text = normalizeDate(written)
  const at = clock.exec(text) ?? dottedClock.exec(text)
  const after = at
    ? text
        .slice(at.index + at[0].length)
        .replace(afternoon, '')
        .replace(morning, '')
        .trim()
    : ''
  const zone = zoneAtEnd.exec(after)
  // Vietnamese puts the time first.
  const date = parseDate(at?.index === 0 ? after.slice(0, zone?.index) : text.slice(0, at?.index), assumed)
  const [hour = 0, minute = 0, second = 0] = at?.slice(1).map((digits) => Number(digits ?? 0)) ?? []
  if (!date || hour > 24 || minute > 59 || second > 60) return undefined
  const wallClock = date.midnight + ((hourOf(hour, text) * 60 + minute) * 60 + second) * 1000
  const [, sign, hours = 0, minutes = 0, name] = zone ?? []
  const offset = name ? zoneOffset(name, text) : (Number(hours) * 60 + Number(minutes)) * (sign === '+' ? 1 : -1)
  return {
    time: wallClock - (offset ?? 0) * MINUTE,
    wallClock,
    ...(name && offset === undefined && { zone: name }),
    ...(date.order && { order: date.order }),
  }
}

function hourOf(hour: number, text: string): number {
  if (afternoon.test(text)) return hour < 12 ? hour + 12 : hour
  return morning.test(text) && hour === 12 ? 0 : hour
}

function parseDate(text: string, assumed: DateOrder): { midnight: number; order?: WrittenTime['order'] } | undefined {
  const numbers = (text.replace(/^(\d{4})(\d\d)(\d\d)(?!\d)/, '$1-$2-$3').match(/\d+/g) ?? []).map(Number)
  const [a, b, c] = numbers
  if (a === undefined || b === undefined || numbers.length > 3) return undefined
  if (c === undefined) return a > 31 ? dateOf(a, monthIn(text), b) : dateOf(b, monthIn(text), a)
  if (a > 31) return dateOf(a, b, c)
  // No locale writes the month first with dots.
  const proven = b > 12 ? 'month-first' : a > 12 || /\d\./.test(text) ? 'day-first' : undefined
  const date = (proven ?? assumed) === 'day-first' ? dateOf(c, b, a) : dateOf(c, a, b)
  return date && { ...date, order: proven ?? (a === b ? undefined : 'ambiguous') }
}

function dateOf(written: number, month: number | undefined, day: number): { midnight: number } | undefined {
  // Thai dates count years in the Buddhist era.
  const year = written < 100 ? written + 2000 : written > 2500 ? written - 543 : written
  if (!month || month > 12 || year < 1970 || year > 2500) return undefined
  const midnight = Date.UTC(year, month - 1, day)
  return new Date(midnight).getUTCDate() === day ? { midnight } : undefined
}

/** Converts digits to ASCII and spelled-out times to `h:mm:ss`, and drops direction marks. */
export const normalizeDate = (text: string): string =>
  text
    .normalize('NFKC')
    .replace(/\p{Cf}/gu, '')
    .replace(/[\p{Nd}--[0-9]]/gv, (digit) => {
      const code = digit.charCodeAt(0)
      // Digits start at offset 6 in the Indic blocks and at 0 elsewhere.
      return String((code & 15) - (code >= 0x900 && code < 0xe00 ? 6 : 0))
    })
    .replace(
      /(\d) ?[h시] ?(\d\d?) ?(?:min|m|분) ?(\d\d?) ?[s초]/,
      (_, h, m, s) => `${h}:${m.padStart(2, '0')}:${s.padStart(2, '0')}`,
    )
    .trim()
