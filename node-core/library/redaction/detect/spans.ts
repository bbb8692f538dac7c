/** Ranges of text that a rule found. Every rule's patterns are anchored or bounded, to run in linear time. */
import type { Redaction } from '../../../contract/api/social/share-preview.ts'
import { countUpTo, type Range } from './decode.ts'

export interface Span {
  kind: Redaction['kind'] | NonNullable<Redaction['detail'] | Redaction['personal']> | 'uncertain' | 'word' | 'document'
  start: number
  end: number
  /** Equal for different spellings of one thing, which then get the same stand-in. */
  identity?: string
  /** The names under which a person was recognized. */
  spellings?: string[]
  /** The identities of other people in the text whom this part of a name could mean. */
  namesakes?: string[]
  /** A personal detail that is only listed, and is sent unless the user accepts it. */
  isListed?: boolean
  /** Found only because the same text was recognized elsewhere. */
  recurs?: boolean
  /** Found only by its shape, or by syntax that has other uses. A guess is hidden elsewhere only with more evidence. */
  isGuess?: boolean
  /** The displayed text, if the source spells it in another way. */
  value?: string
  /** Continues a value after an inline tag. It is removed without a stand-in of its own. */
  isRest?: boolean
  /** A name that stands beside an email address, or that the address spells. */
  hasAddress?: boolean
}

/**
 * Like `matchAll`, without its copy of the pattern. V8 compiles such a copy again once the original has left its cache, and some
 * patterns here take many milliseconds to compile.
 */
export function matchesOf(text: string, pattern: RegExp): RegExpExecArray[] {
  if (!pattern.global) throw new TypeError('The pattern needs the g flag.')
  const matches: RegExpExecArray[] = []
  pattern.lastIndex = 0
  for (let match = pattern.exec(text); match; match = pattern.exec(text)) {
    matches.push(match)
    if (match[0] === '') pattern.lastIndex += (text.codePointAt(pattern.lastIndex) ?? 0) > 0xffff ? 2 : 1
  }
  return matches
}

/** The matches of `pattern` that `accept` allows. With the `d` flag, the first group that matched is the span. */
export function matchSpans(
  text: string,
  pattern: RegExp,
  kind: Span['kind'],
  accept?: (found: string, start: number) => boolean,
): Span[] {
  const spans: Span[] = []
  for (const match of matchesOf(text, pattern)) {
    const [start, end] = match.indices?.find((range, group) => group > 0 && range) ?? [match.index, match.index + match[0].length]
    if (end > start && (!accept || accept(text.slice(start, end), start))) spans.push({ kind, start, end })
  }
  return spans
}

/** The match of a sticky pattern at `at`. */
export function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at
  return pattern.exec(text)
}

export const before = (text: string, at: number, length: number): string => text.slice(Math.max(0, at - length), at)
/** A pattern's alternatives, written with white space between them. */
export const anyOf = (list: string): string => `(?:${list.trim().split(/\s+/).join('|')})`

/** Joins overlapping spans. The result is in order. */
export function disjoint<One extends Span>(spans: readonly One[]): One[] {
  const joined: One[] = []
  for (const span of spans.toSorted((a, b) => a.start - b.start || b.end - a.end)) {
    const last = joined.at(-1)
    if (!last || span.start >= last.end) joined.push({ ...span })
    else if (span.end > last.end) {
      last.end = span.end
      if (span.kind === 'secret') last.kind = 'secret'
    }
  }
  return joined
}

/** `spans` are disjoint and in order. */
export function coveredBy(spans: readonly Range[]): (range: Range) => boolean {
  const starts = spans.map(({ start }) => start)
  return ({ start, end }) => (spans[countUpTo(starts, start) - 1]?.end ?? 0) >= end
}

/** Every occurrence of `known`, in one pass however many there are. Strings under `shortest` characters are ignored. */
export function occurrences(
  text: string,
  known: ReadonlySet<string>,
  kind: Span['kind'],
  shortest: 2 | 3 = 3,
  accept?: (range: Pick<Span, 'start' | 'end'>) => boolean,
): Span[] {
  if (known.size === 0) return []
  // For a short text, filling a large table would take longer than the search.
  const mask = text.length < 4096 ? 0xff : 0xffff
  const pairOf = (first: number, second: number): number => (first * 251 + second) & mask
  const fourAt = (within: string, at: number): number =>
    (within.charCodeAt(at) * 68921 +
      within.charCodeAt(at + 1) * 1681 +
      within.charCodeAt(at + 2) * 41 +
      within.charCodeAt(at + 3)) &
    mask
  // Longer strings are looked up by four characters, because with thousands of them nearly every pair of letters starts some.
  const lengths = new Map<number, Set<number>>()
  const shortLengths = new Set<number>()
  const [SHORT, LONG] = [1, 2]
  const byPair = new Uint8Array(mask + 1)
  for (const one of known) {
    if (one.length < shortest) continue
    const pair = pairOf(one.charCodeAt(0), one.charCodeAt(1))
    byPair[pair] = (byPair[pair] ?? 0) | (one.length > 3 ? LONG : SHORT)
    if (one.length > 3) lengths.getOrInsertComputed(fourAt(one, 0), () => new Set()).add(one.length)
    else shortLengths.add(one.length)
  }
  function longestAt(start: number, candidates: ReadonlySet<number> | undefined): number {
    if (!candidates) return 0
    let longest = 0
    for (const length of candidates)
      if (
        length > longest &&
        start + length <= text.length &&
        known.has(text.slice(start, start + length)) &&
        (!accept || accept({ start, end: start + length }))
      )
        longest = length
    return longest
  }
  const spans: Span[] = []
  for (let start = 0; start <= text.length - shortest; start++) {
    const kinds = byPair[pairOf(text.charCodeAt(start), text.charCodeAt(start + 1))]
    if (!kinds) continue
    const longest =
      (kinds & LONG && longestAt(start, lengths.get(fourAt(text, start)))) || (kinds & SHORT && longestAt(start, shortLengths))
    if (longest === 0) continue
    spans.push({ kind, start, end: start + longest })
    start += longest - 1
  }
  return spans
}

const continuesWord = /[\p{sc=Latin}\p{sc=Cyrillic}\d]/u

/** Adds the other places where any of a span's `formsOf` stands as whole words. Spans that share a form are one thing. */
export function withRecurrences(text: string, spans: readonly Span[], formsOf: (found: string) => string[]): Span[] {
  const things = new Map<string, Pick<Span, 'kind'> & { identity: string }>()
  const first = spans
    .toSorted((a, b) => a.start - b.start)
    .map((span) => {
      const found = text.slice(span.start, span.end)
      const forms = things.has(found) ? [found] : [found, ...formsOf(found)]
      const thing = forms.map((form) => things.get(form)).find(Boolean) ?? { kind: span.kind, identity: found }
      for (const form of forms) if (!things.has(form)) things.set(form, thing)
      return { ...span, identity: thing.identity }
    })
  const again = occurrences(text, new Set(things.keys()), 'custom', 2).flatMap(({ start, end }) => {
    const joins = (inner: number, outer: number): boolean =>
      continuesWord.test(text.charAt(inner)) && continuesWord.test(text.charAt(outer))
    const thing = things.get(text.slice(start, end))
    const isPart = joins(start, start - 1) || joins(end - 1, end) || /^\d[.,]\d/.test(text.slice(end - 1, end + 2))
    return thing && !isPart ? { ...thing, start, end, recurs: true } : []
  })
  return [...first, ...again]
}
