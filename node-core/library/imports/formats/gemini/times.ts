/** Recognizes the timestamp line of a Gemini activity cell. */
import { normalizeDate, parseWrittenTime, type WrittenTime } from '../../reading/dates.ts'

/** Requires seconds and a full year, so that a date inside a prompt is rarely taken for the timestamp. */
export function parseActivityTime(line: string): WrittenTime | undefined {
  const text = normalizeDate(line)
  return text.length <= 60 && /\d{4}/.test(text) && /\d[:.]\d\d[:.]\d\d(?!\d)/.test(text) ? parseWrittenTime(text) : undefined
}
