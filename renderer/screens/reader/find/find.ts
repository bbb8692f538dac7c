/** Find in conversation, ignoring case, accents and whitespace differences. */

import { foldText } from '../../../../node-core/text/search/fold.ts'
import { withoutTerminalCodes } from '../../../../node-core/text/terminal-codes.ts'
import type { Unit } from '../../../queries/library/units.ts'

/** A match: the unit's index and the zero-based occurrence within it. */
export interface Match {
  readonly index: number
  readonly nth: number
}

/** Folds as search does, and normalizes whitespace. */
export const folded = (text: string): string => foldText(text).replace(/\s+/g, ' ')

const kept = new WeakMap<Unit, string>()
/** A unit's normalized text, without Markdown syntax or link URLs. */
export function visibleText(unit: Unit): string {
  const known = kept.get(unit)
  if (known !== undefined) return known
  const text = folded(unit.kind === 'code' ? (unit.code ?? unit.text) : plain(withoutTerminalCodes(unit.text)))
  kept.set(unit, text)
  return text
}

const plain = (text: string): string =>
  text
    .replace(/!?\[([^\][]*)\]\([^()]*\)/g, '$1')
    .replace(/(\*\*|~~|`|\*)(?=\S)([^*~`]+)\1/g, '$2')
    .replace(/^\s{0,3}(?:#{1,6}\s+|>\s?)/gm, '')

/** Counts non-overlapping matches. Both arguments must be normalized. */
export function countIn(text: string, query: string): number {
  if (query === '') return 0
  let count = 0
  for (let at = text.indexOf(query); at !== -1; at = text.indexOf(query, at + query.length)) count++
  return count
}

/** Finds all matches in `units`, which must start at index 0. Skips hidden messages unless shown. */
export function matchesIn(units: readonly Unit[], query: string, showHidden: boolean): Match[] {
  const wanted = folded(query)
  const found: Match[] = []
  let hidden = false
  units.forEach((unit, index) => {
    if (unit.first) hidden = unit.hidden === true && !showHidden
    const count = hidden ? 0 : countIn(visibleText(unit), wanted)
    for (let nth = 0; nth < count; nth++) found.push({ index, nth })
  })
  return found
}

/** Normalizes text and maps each character to its original offset. */
export function foldWithOffsets(text: string): { text: string; places: number[] } {
  let out = ''
  const places: number[] = []
  let at = 0
  for (const character of text) {
    const one = /\s/.test(character) ? (out.endsWith(' ') ? '' : ' ') : folded(character)
    out += one
    for (let n = 0; n < one.length; n++) places.push(at)
    at += character.length
  }
  places.push(at)
  return { text: out, places }
}

/** Match ranges [from, to) in UTF-16 code units of the original text. */
export function matchRanges(text: string, query: string): [number, number][] {
  const wanted = folded(query)
  if (wanted === '') return []
  const { text: within, places } = foldWithOffsets(text)
  const found: [number, number][] = []
  for (let at = within.indexOf(wanted); at !== -1; at = within.indexOf(wanted, at + wanted.length))
    found.push([places[at] ?? 0, places[at + wanted.length] ?? text.length])
  return found
}

/** Scripts that put no spaces between words. */
const unspaced = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}\p{sc=Hangul}]/u
const letter = String.raw`[\p{L}\p{N}\p{M}]`
/** A shorter word, such as “to”, would highlight half of the text as the start of others. */
const minPrefix = 4

/**
 * The source of a pattern for what a query asks for: its phrases, its words and their longer forms, but not what it excludes.
 * `matched` adds the spellings that the node found, such as corrected ones.
 */
export function searchedPattern(query: string, matched: readonly string[]): string | undefined {
  const typed = (query.match(/-?"[^"]*"?|\S+/g) ?? []).filter((term) => !/^(?:-|tag:|OR$)/.test(term))
  const terms = [...typed, ...matched].flatMap((term) => {
    const words = term.match(new RegExp(`${letter}+`, 'gu'))?.join(String.raw`[^\p{L}\p{N}]+`)
    if (!words || unspaced.test(words)) return words ?? []
    const isPrefix = term.endsWith('*') || (!term.startsWith('"') && term.length >= minPrefix)
    return `(?<!${letter})${words}${isPrefix ? `${letter}*` : `(?!${letter})`}`
  })
  return terms.length === 0 ? undefined : [...new Set(terms)].sort((a, b) => b.length - a.length).join('|')
}
