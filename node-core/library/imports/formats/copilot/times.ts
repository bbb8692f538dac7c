/** Reads a CSV time column that a spreadsheet may have reformatted. */
import { type ImportReason, importReason } from '../../../../contract/library/import-reasons.ts'
import { type DateOrder, parseWrittenTime } from '../../reading/dates.ts'
import { time } from '../fields.ts'

/** Spreadsheets count days from 30 December 1899. */
const UNIX_EPOCH_SERIAL = 25_569

/** Unix milliseconds. Times without a zone are UTC. */
export function timeOf(cell: string, order: DateOrder): number | undefined {
  const written = cell.trim()
  if (/^\d{5}(?:[.,]\d+)?$/.test(written))
    return Math.round((Number(written.replace(',', '.')) - UNIX_EPOCH_SERIAL) * 86_400) * 1000
  return (/^\d{4}-\d\d-\d\dT|^\d{10,13}$/.test(written) ? time(written) : undefined) ?? parseWrittenTime(written, order)?.time
}

/** Infers the order of day and month from all values of the column. */
export function timeSurvey(): {
  add(cell: string): void
  finish(fallback: DateOrder): { order: DateOrder; warnings: ImportReason[] }
} {
  const examples = new Map<DateOrder | 'ambiguous' | 'unreadable', string>()
  return {
    add(cell) {
      const kind = cell.trim() && timeOf(cell, 'day-first') === undefined ? 'unreadable' : parseWrittenTime(cell)?.order
      if (kind && !examples.has(kind)) examples.set(kind, cell)
    },
    finish(fallback) {
      const proven = examples.has('day-first') !== examples.has('month-first')
      const order = !proven ? fallback : examples.has('day-first') ? 'day-first' : 'month-first'
      const [ambiguous, unreadable] = [examples.get('ambiguous'), examples.get('unreadable')]
      const warnings: ImportReason[] = []
      if (ambiguous && !proven) warnings.push(importReason(order, { date: ambiguous }))
      if (unreadable) warnings.push(importReason('date-unknown', { date: unreadable }))
      return { order, warnings }
    },
  }
}
