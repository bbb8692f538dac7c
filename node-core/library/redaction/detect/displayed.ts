/** Finds what a reader sees as one value, although its source has inline tags in it, or other separators, as in a web address. */
import { searchForm } from '../people/name-forms.ts'
import { countUpTo, inlineTag, type Range } from './decode.ts'
import { matchesOf, matchSpans, occurrences, type Span } from './spans.ts'

const markup = new RegExp(String.raw`${inlineTag.source}|<br ?/?>|\*\*`, 'gi')
const separator = /[\s+_.()-]/g
const isSeparator = Uint8Array.from({ length: 128 }, (_, code) => Number(String.fromCharCode(code).search(separator) === 0))
const webAddress = /\b(?:https?:\/\/|www\.|mailto:)[^\0\n"<>)\]]{1,2000}/g
const SHORTEST = 4
const LONGEST = 2000
/** A phone number is also written without its country code or trunk prefix. */
const NATIONAL_DIGITS = 9

const keyOf = (value: string): string => searchForm(value).replaceAll(separator, '')

/** The user's phrases, then what is hidden by default, then what is only marked. */
const rankOf = ({ isListed, kind }: Span): number =>
  kind === 'custom' ? 0 : isListed || kind === 'word' || kind === 'uncertain' ? 2 : 1

/** Splits `span` into the pieces between its tags, so that the tags stay. The first piece gets the stand-in. */
export function betweenTags(text: string, span: Span): Span[] {
  const source = text.slice(span.start, span.end)
  const tags = matchesOf(source, markup)
  if (tags.length === 0) return [span]
  const value = span.value ?? source.replaceAll(markup, '')
  const starts = [0, ...tags.map(({ 0: tag, index }) => index + tag.length)]
  return starts
    .map((start, at) => ({ start: span.start + start, end: span.start + (tags[at]?.index ?? source.length) }))
    .filter(({ start, end }) => text.slice(start, end).trim())
    .map((piece, at) => ({ ...span, ...piece, value, isRest: at > 0 }))
}

/** The text in its search form, without markup and separators, and where each of its characters came from. */
function compacted(text: string): { text: string; sources: Int32Array } {
  const plain = searchForm(text.replaceAll(markup, (tag) => ' '.repeat(tag.length)))
  const sources = new Int32Array(plain.length)
  let length = 0
  for (let at = 0; at < plain.length; at++) if (!isSeparator[plain.charCodeAt(at)]) sources[length++] = at
  return { text: plain.replaceAll(/[\t-\r +_.()-]/g, ''), sources }
}

/** The other spellings of what was `found` and of the user's `phrases`: across tags, in a web address, and a number in other groups. */
export function findOtherSpellings(text: string, found: readonly Span[], phrases: readonly string[]): Span[] {
  const hasMarkup = text.search(markup) >= 0
  const addresses = matchSpans(text, webAddress, 'custom')
  const things = new Map<string, Span>()
  const seen = new Set<string>()
  function add(value: string, span: Span): void {
    if (value.length > LONGEST || value.includes('*') || seen.has(value)) return
    seen.add(value)
    const key = keyOf(value)
    const isNumber = /^\d{7,}$/.test(key)
    if (key.length < SHORTEST || !(isNumber || hasMarkup || addresses.length > 0)) return
    for (const one of isNumber && span.kind === 'phone' ? [key, key.slice(-NATIONAL_DIGITS)] : [key])
      if (!things.has(one)) things.set(one, { ...span, value })
  }
  for (const phrase of phrases) add(phrase, { kind: 'custom', start: 0, end: 0 })
  // Each key keeps only its first find, so finds that are hidden by default come first.
  for (const span of found.toSorted((a, b) => rankOf(a) - rankOf(b)))
    if (span.kind !== 'document' && !span.isRest) add(span.value ?? text.slice(span.start, span.end), span)
  if (things.size === 0) return []

  const view = compacted(text)
  const addressStarts = addresses.map(({ start }) => start)
  const inText = ({ start, end }: Range): Range => ({ start: view.sources[start] ?? 0, end: (view.sources[end - 1] ?? 0) + 1 })
  function isOtherSpelling(range: Range): boolean {
    const key = view.text.slice(range.start, range.end)
    const { kind, value } = things.get(key) ?? {}
    const { start, end } = inText(range)
    const source = text.slice(start, end)
    if (source.search(markup) >= 0 && kind === 'custom') return true
    if (/[\p{sc=Latin}\d]/u.test(text.charAt(start - 1) + text.charAt(end))) return false
    if (source.search(markup) >= 0) return true
    // The other rules already find repeats with the same spelling, except those of phone numbers.
    if (kind === 'phone') return true
    if (source.toLowerCase() === value?.toLowerCase()) return false
    if (/^\d{7,}$/.test(key)) return kind === 'custom' || kind === 'id' || kind === 'card'
    return (addresses[countUpTo(addressStarts, start) - 1]?.end ?? 0) >= end
  }
  // Search for each rank separately. Otherwise a full name that is only marked would win over a hidden first name inside it.
  const ranges = [...Map.groupBy(things, ([, span]) => rankOf(span)).values()].flatMap((some) =>
    occurrences(view.text, new Set(some.map(([key]) => key)), 'custom', 3, isOtherSpelling),
  )
  return ranges.flatMap((range) => {
    const thing = things.get(view.text.slice(range.start, range.end))
    return thing ? betweenTags(text, { ...thing, ...inText(range), recurs: true }) : []
  })
}
