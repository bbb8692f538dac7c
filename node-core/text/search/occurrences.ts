// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/** Locates query matches in a text, using the same rules as the index. */
import { distance } from './distance.ts'
import { type Clause, isIdeograph, type Query } from './query.ts'
import { Tokenizer, termHash } from './tokenize.ts'

/** The UTF-16 range `start..end` of a text satisfies clause `clause`, or a part of it. */
export interface Occurrence {
  start: number
  end: number
  clause: number
  /** The query's word, if it matched only as a typo. */
  typed?: string
}

/** A term to find: a word clause or one part of a phrase. */
interface Needle {
  clause: number
  /** Index among the phrase's `parts`. A word is part 0 of 1. */
  part: number
  parts: number
  offset: number
  bytes: Uint8Array
  hash: number
  prefix: boolean
  /** Maximum UTF-16 units to highlight, so that a single ideograph does not highlight its whole bigram. */
  width: number
}

/** Scanning stops after this many matches. */
const MAX_OCCURRENCES = 4000
const tokenizer = new Tokenizer()
const encoder = new TextEncoder()

function needlesOf(clause: Clause, index: number): Needle[] {
  const parts = clause.kind === 'phrase' ? clause.parts : [{ term: clause.term, offset: 0, prefix: clause.prefix }]
  const begin = parts[0]?.offset ?? 0
  const forms = clause.forms?.flatMap((term) => needlesOf({ kind: 'word', term, prefix: false, typos: 0 }, index)) ?? []
  const own = parts.map(({ term, offset, prefix }, part) => {
    const bytes = encoder.encode(term)
    return {
      clause: index,
      part,
      parts: parts.length,
      offset: offset - begin,
      bytes,
      hash: termHash(bytes, 0, bytes.length),
      prefix,
      width: isIdeograph(term) ? term.length : Number.POSITIVE_INFINITY,
    }
  })
  return [...own, ...forms]
}

/** A query's needles. Whole words are found by hash, so that many forms cost no more than one. */
interface Needles {
  required: Clause[]
  prefixes: Needle[]
  /** Each list includes the prefixes. */
  byHash: Map<number, Needle[]>
  /** Set at the low byte of each hash in `byHash`, which rules out most words without a look-up. */
  filter: Uint8Array
}
/** Every hit of a page is scanned for the same query. */
const compiled = new WeakMap<Query, Needles>()

function compile(query: Query): Needles {
  const known = compiled.get(query)
  if (known) return known
  const required = query.required.flatMap((clause) => [clause, ...(clause.or ?? [])])
  const all = required.flatMap(needlesOf)
  const needles: Needles = {
    required,
    prefixes: all.filter(({ prefix }) => prefix),
    byHash: new Map(),
    filter: new Uint8Array(256),
  }
  for (const { hash } of all) {
    needles.byHash.set(
      hash,
      all.filter((one) => one.prefix || one.hash === hash),
    )
    needles.filter[hash & 255] = 1
  }
  compiled.set(query, needles)
  return needles
}

/** Returns word and complete phrase matches by end offset, then fuzzy matches for words that did not occur. */
export function occurrencesOf(text: string, query: Query): Occurrence[] {
  const { required, prefixes, byHash, filter } = compile(query)
  const found: Occurrence[] = []
  const phrases = new Map<string, { parts: Set<number>; ranges: Occurrence[] }>()
  walk(text, (token) => {
    const hash = tokenizer.hash[token]!
    const needles = (filter[hash & 255] ? byHash.get(hash) : undefined) ?? prefixes
    if (needles.length === 0) return true
    for (const needle of needles) {
      if (!holds(needle, token)) continue
      const start = tokenizer.start[token]!
      const end = Math.min(tokenizer.end[token]!, start + needle.width)
      const range = { start, end, clause: needle.clause }
      if (needle.parts === 1) found.push(range)
      else {
        const key = `${needle.clause}/${tokenizer.position[token]! - needle.offset}`
        const phrase = phrases.get(key) ?? { parts: new Set(), ranges: [] }
        phrases.set(key, phrase)
        phrase.parts.add(needle.part)
        phrase.ranges.push(range)
        if (phrase.parts.size === needle.parts) found.push(...phrase.ranges.splice(0))
      }
    }
    return found.length < MAX_OCCURRENCES && phrases.size < MAX_OCCURRENCES
  })
  const misspelt = required.flatMap((clause, index) =>
    clause.kind === 'word' && clause.typos > 0 && !found.some((one) => one.clause === index) ? [{ ...clause, index }] : [],
  )
  if (misspelt.length > 0) findFuzzy(text, misspelt, found)
  return found
}

/** One query for each clause, so that it is compiled once for all texts. */
const exactQueries = new WeakMap<Clause, Query>()

/** Whether a text matches a clause, without allowing for typos. */
export function matchesText(text: string, clause: Clause): boolean {
  const { or = [], ...first } = clause
  const query = exactQueries.get(clause) ?? { required: [first, ...or].map((one) => ({ ...one, typos: 0 })), excluded: [] }
  exactQueries.set(clause, query)
  return occurrencesOf(text, query).length > 0
}

/** Calls `see` for each token until it returns false. */
function walk(text: string, see: (token: number) => boolean): void {
  tokenizer.open(text)
  for (let count = tokenizer.fill(); count > 0; count = tokenizer.fill()) {
    for (let token = 0; token < count; token++) if (!see(token)) return
  }
}

function holds({ bytes, hash, prefix }: Needle, token: number): boolean {
  const from = tokenizer.from[token]!
  const length = tokenizer.to[token]! - from
  if (prefix ? length < bytes.length : tokenizer.hash[token] !== hash || length !== bytes.length) return false
  for (let i = 0; i < bytes.length; i++) if (tokenizer.bytes[from + i] !== bytes[i]) return false
  return true
}

const codePoints = (word: string): number[] => Array.from(word, (character) => character.codePointAt(0)!)

function findFuzzy(text: string, words: readonly { term: string; typos: number; index: number }[], found: Occurrence[]): void {
  const decoder = new TextDecoder()
  const wanted = words.map(({ term, typos, index }) => ({
    term,
    letters: codePoints(term),
    typos,
    index,
    lead: encoder.encode(term)[0],
  }))
  walk(text, (token) => {
    const from = tokenizer.from[token]!
    const to = tokenizer.to[token]!
    for (const { term, letters, typos, index, lead } of wanted) {
      if (tokenizer.bytes[from] !== lead || to - from < letters.length - typos) continue
      const other = codePoints(decoder.decode(tokenizer.bytes.subarray(from, to)))
      if (other[0] !== letters[0] || distance(other, other.length, letters, letters.length, typos) > typos) continue
      found.push({ start: tokenizer.start[token]!, end: tokenizer.end[token]!, clause: index, typed: term })
    }
    return found.length < MAX_OCCURRENCES
  })
}
