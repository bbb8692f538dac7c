/**
 * Each device numbers the messages and changes that it writes in a chat: 1, 2, 3 and so on. One device's numbers are a series.
 * A recipient keeps the numbers that it has stored as ranges, so it sees a gap whatever the length of the history. Pure.
 */
import { z } from 'zod'

export const MAX_RANGES = 100
export const MAX_SERIES = 32

export const seriesName = z.string().regex(/^[a-z0-9]{10}$/)
export const messageNumber = z
  .int()
  .min(1)
  .max(2 ** 40)
/** Inclusive, ascending, and neither overlapping nor adjacent. */
const ranges = z
  .array(z.tuple([messageNumber, messageNumber]))
  .max(MAX_RANGES)
  .refine((all) => all.every(([first, last], at) => first <= last && first > (all[at - 1]?.[1] ?? -1) + 1))
type Ranges = z.output<typeof ranges>
/** One sender's series, the latest last. */
export const numbers = z.array(z.tuple([seriesName, ranges])).max(MAX_SERIES)
export type Numbers = z.output<typeof numbers>

export const rangesIn = (all: Numbers, series: string): Ranges => all.find(([name]) => name === series)?.[1] ?? []
export const highestIn = (all: Numbers, series: string): number => rangesIn(all, series).at(-1)?.[1] ?? 0

/** The highest number below which at most `missing` are lacking, or 0. A false number, far ahead of the others, does not count. */
export function highestWithin(known: Ranges, missing: number): number {
  let [highest, held] = [0, 0]
  for (const [first, last] of known) {
    held += last - first + 1
    if (last - held <= missing) highest = last
  }
  return highest
}

/** Over its limits, the oldest gaps and series are forgotten. */
export function union(older: Numbers, newer: Numbers): Numbers {
  const kept = older.filter(([series]) => !newer.some(([name]) => name === series))
  const joined = newer.map(([series, added]): Numbers[number] => {
    const result: Ranges = []
    for (const [first, last] of [...rangesIn(older, series), ...added].sort((a, b) => a[0] - b[0])) {
      const previous = result.at(-1)
      if (previous && first <= previous[1] + 1) previous[1] = Math.max(previous[1], last)
      else result.push([first, last])
    }
    return [series, result.slice(-MAX_RANGES)]
  })
  return [...kept, ...joined].slice(-MAX_SERIES)
}

export const includes = (all: Numbers, series: string, number: number): boolean =>
  rangesIn(all, series).some(([first, last]) => first <= number && number <= last)

/** The numbers up to `last` that `all` lacks, highest first. What a full list may have forgotten does not count as lacking. */
export function* lacking(all: Numbers, series: string, last: number): Generator<number> {
  const known = rangesIn(all, series)
  if (known.length === 0 && all.length === MAX_SERIES) return
  let next = last
  for (const [first, end] of known.toReversed()) {
    while (next > end) yield next--
    next = Math.min(next, first - 1)
  }
  if (known.length < MAX_RANGES) while (next > 0) yield next--
}

/** In each series, the numbers below the first of `messages`. */
export const before = (
  all: Numbers,
  messages: readonly { series?: string | undefined; number?: number | undefined }[],
): Numbers =>
  all.map(([series, known]) => {
    const end = messages.reduce((end, one) => (one.series === series ? Math.min(end, one.number ?? end) : end), Infinity)
    return [series, known.flatMap(([first, last]): Ranges => (first < end ? [[first, Math.min(last, end - 1)]] : []))]
  })
