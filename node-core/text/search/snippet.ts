// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/** Selects the excerpt that best shows a match. */
import { withoutTerminalCodes } from '../terminal-codes.ts'
import { type Occurrence, occurrencesOf } from './occurrences.ts'
import type { Query } from './query.ts'

export interface Snippet {
  /** Offset in the source text without its terminal codes, in UTF-16 units. */
  start: number
  text: string
  /** Sorted, non-overlapping ranges of `text` to highlight. */
  marks: [from: number, to: number][]
  /** The words that the text has only in a similar spelling. */
  corrected?: { typed: string; found: string }[]
}

/** Characters of context before the first highlight, if they fit. */
const lead = 40
/** Maximum distance a boundary moves to avoid splitting a word. */
const slack = 24

/** Up to `length` UTF-16 units around the densest matches, or the start of the text if there are none. Takes 50 µs for 2 KB. */
export function snippet(source: string, query: Query, { length = 160 }: { length?: number } = {}): Snippet {
  const text = withoutTerminalCodes(source)
  const occurrences = occurrencesOf(text, query).sort((a, b) => a.start - b.start || a.end - b.end)
  const window = densest(occurrences, length)
  const first = occurrences[window.from]
  const last = occurrences[window.to - 1]
  const room = first && last ? Math.max(0, length - (last.end - first.start)) : 0
  let start = first ? Math.max(0, first.start - Math.min(lead, Math.floor(room / 2))) : 0
  start = Math.max(0, Math.min(start, text.length - length))
  if (start > 0) start = wordStart(text, start, Math.min(start + slack, first?.start ?? start))
  let end = Math.min(text.length, start + length)
  if (end < text.length) end = wordEnd(text, end, Math.max(start + 1, end - slack))
  const typos = new Map(occurrences.flatMap((one) => (one.typed ? [[one.typed, text.slice(one.start, one.end)] as const] : [])))
  const corrected = [...typos].map(([typed, found]) => ({ typed, found: found.toLowerCase() }))
  return { start, text: text.slice(start, end), marks: marksIn(occurrences, start, end), ...(typos.size > 0 && { corrected }) }
}

/** The window covering the most clauses. Ties go to the most matches, then to the earliest. */
function densest(occurrences: readonly Occurrence[], length: number): { from: number; to: number } {
  const counts = new Map<number, number>()
  let best = { from: 0, to: 0, score: -1 }
  let to = 0
  for (let from = 0; from < occurrences.length; from++) {
    const { start, clause } = occurrences[from]!
    while (to < occurrences.length && (to === from || occurrences[to]!.end - start <= length)) {
      const added = occurrences[to++]!.clause
      counts.set(added, (counts.get(added) ?? 0) + 1)
    }
    const score = counts.size * 1000 + Math.min(999, to - from)
    if (score > best.score) best = { from, to, score }
    const left = counts.get(clause)! - 1
    if (left > 0) counts.set(clause, left)
    else counts.delete(clause)
  }
  return best
}

const isSpace = (code: number): boolean => code === 32 || (code >= 9 && code <= 13) || code === 160 || code === 0x3000
const isLowSurrogate = (code: number): boolean => code >= 0xdc00 && code <= 0xdfff

/** The first word start from `at` to `limit`. Falls back to `at`, without splitting a surrogate pair. */
function wordStart(text: string, at: number, limit: number): number {
  for (let i = at; i <= limit; i++) if (isSpace(text.charCodeAt(i - 1)) && !isSpace(text.charCodeAt(i))) return i
  return isLowSurrogate(text.charCodeAt(at)) ? at - 1 : at
}

/** The last word end from `at` back to `limit`. Falls back to `at`, without splitting a surrogate pair. */
function wordEnd(text: string, at: number, limit: number): number {
  for (let i = at; i >= limit; i--) if (isSpace(text.charCodeAt(i)) && !isSpace(text.charCodeAt(i - 1))) return i
  return isLowSurrogate(text.charCodeAt(at)) ? at - 1 : at
}

function marksIn(occurrences: readonly Occurrence[], start: number, end: number): Snippet['marks'] {
  const marks: Snippet['marks'] = []
  for (const one of occurrences) {
    const from = Math.max(one.start, start) - start
    const to = Math.min(one.end, end) - start
    if (from >= to) continue
    const last = marks.at(-1)
    if (last && from <= last[1]) last[1] = Math.max(last[1], to)
    else marks.push([from, to])
  }
  return marks
}
