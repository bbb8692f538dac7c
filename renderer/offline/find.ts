/**
 * Offline text matching: words, "phrases", prefixes* and -exclusions. There is no typo tolerance, and ranking uses term
 * frequency.
 */

/** A normalized word or phrase. */
interface Term {
  readonly text: string
  /** Whether this is a prefix match. */
  readonly prefix: boolean
}
export interface Query {
  readonly terms: readonly Term[]
  readonly without: readonly Term[]
}
/** [from, to) in UTF-16 code units of the text. */
export type Mark = [from: number, to: number]

/** Normalizes case, accents and compatibility forms, like the node's search. */
const fold = (text: string): string =>
  text
    .normalize('NFKD')
    .replaceAll(/\p{M}+/gu, '')
    .toLowerCase()
const isWord = (character: string | undefined): boolean => character !== undefined && /[\p{L}\p{N}]/u.test(character)
const isIdeograph = (text: string): boolean => /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Thai}]/u.test(text)

/** Parses a query. `prefix` treats the last word as unfinished. */
export function queryOf(text: string, prefix: boolean): Query {
  const terms: Term[] = []
  const without: Term[] = []
  const found = [...text.matchAll(/(-?)(?:"([^"]*)"?|(\S+))/g)]
  for (const [index, [, minus, phrase, word]] of found.entries()) {
    const wanted = phrase ?? word ?? ''
    const last = prefix && phrase === undefined && index === found.length - 1
    const term = fold(wanted)
      .replaceAll(/[^\p{L}\p{N}]+/gu, ' ')
      .trim()
    if (term === '') continue
    ;(minus === '-' ? without : terms).push({ text: term, prefix: last || wanted.endsWith('*') })
  }
  return { terms, without }
}

/** Returns the match ranges, or undefined. Non-matching text takes a fast path. */
export function findMatches(text: string, { terms, without }: Query): Mark[] | undefined {
  if (terms.length === 0) return undefined
  const plain = fold(text)
  const first = (term: Term) => term.text.split(' ', 1)[0] ?? ''
  if (!terms.every((term) => plain.includes(first(term)))) return undefined
  const { folded, starts, ends } = normalizeWithOffsets(text)
  if (without.some((term) => findTerm(folded, term).length > 0)) return undefined
  const marks: Mark[] = []
  for (const term of terms) {
    const at = findTerm(folded, term)
    if (at.length === 0) return undefined
    for (const [from, to] of at) marks.push([starts[from] ?? 0, ends[to - 1] ?? text.length])
  }
  return marks.sort((a, b) => a[0] - b[0])
}

/** Normalizes text, collapses separators and maps each code unit to its original offsets. */
function normalizeWithOffsets(text: string): { folded: string; starts: number[]; ends: number[] } {
  let folded = ''
  const starts: number[] = []
  const ends: number[] = []
  let at = 0
  for (const character of text) {
    for (const piece of fold(character)) {
      const word = isWord(piece)
      if (!word && folded.endsWith(' ')) continue
      folded += word ? piece : ' '
      for (let unit = 0; unit < (word ? piece.length : 1); unit++) {
        starts.push(at)
        ends.push(at + character.length)
      }
    }
    at += character.length
  }
  return { folded, starts, ends }
}

function findTerm(folded: string, { text, prefix }: Term): Mark[] {
  const found: Mark[] = []
  const anywhere = isIdeograph(text)
  for (let at = folded.indexOf(text); at >= 0; at = folded.indexOf(text, at + 1)) {
    const end = at + text.length
    const whole = (at === 0 || folded[at - 1] === ' ') && (prefix || end === folded.length || folded[end] === ' ')
    if (anywhere || whole) found.push([at, prefix && !anywhere ? wordEnd(folded, end) : end])
  }
  return found
}

function wordEnd(folded: string, from: number): number {
  const end = folded.indexOf(' ', from)
  return end < 0 ? folded.length : end
}

/** Characters of context around the first match. */
const before = 60
const behind = 140

/** The passage around the first mark, on one line. */
export function snippetOf(text: string, marks: readonly Mark[]): { text: string; marks: Mark[] } {
  const first = marks[0]?.[0] ?? 0
  const start = codePointStart(text, Math.max(0, first - before))
  const end = codePointStart(text, Math.min(text.length, first + behind))
  const lead = start > 0 ? '…' : ''
  const shift = lead.length - start
  return {
    text: `${lead}${text.slice(start, end).replaceAll(/\s/g, ' ')}${end < text.length ? '…' : ''}`,
    marks: marks.filter(([from, to]) => from >= start && to <= end).map(([from, to]) => [from + shift, to + shift]),
  }
}

/** Moves an offset so it does not split a surrogate pair. */
const codePointStart = (text: string, at: number): number => {
  const unit = text.charCodeAt(at)
  return unit >= 0xdc00 && unit <= 0xdfff ? at - 1 : at
}
