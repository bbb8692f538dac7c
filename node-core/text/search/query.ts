/** Query parser for required words, "phrases", `prefix*`, `-excluded`, `OR`, `tag:` and `in:title`. Malformed syntax is treated as plain words. */

import { classOf, ideograph, lookUp } from './fold.ts'
import { formsOf } from './spellings.ts'
import { Tokenizer } from './tokenize.ts'

interface Alternatives {
  /** Other spellings. Their matches rank below exact ones. */
  forms?: string[]
  /** Clauses joined to this one by `OR`. */
  or?: Clause[]
}
/** A folded word. */
export interface Word extends Alternatives {
  kind: 'word'
  term: string
  /** Whether longer words that begin with it match too. */
  prefix: boolean
  /** Edit distance allowed when the word itself has few matches. */
  typos: number
}
/** Consecutive words. `offset` is each word's distance from the first. */
export interface Phrase extends Alternatives {
  kind: 'phrase'
  parts: { term: string; offset: number; prefix: boolean }[]
}
export type Clause = Word | Phrase

export interface Query {
  /** All must match. An empty list matches nothing. */
  required: Clause[]
  /** None may match. */
  excluded: Clause[]
  /** Each entry requires one of its tags or, if `excluded`, none of them. */
  tags?: { names: string[]; excluded: boolean }[]
  /** Whether only conversations' titles and tags are searched. */
  inTitle?: true
  /** The words as they stand in the query. A document that has them in the same places ranks higher among nearest matches. */
  sequence?: { term: string; offset: number }[]
}

/** Longer queries are truncated. */
const textLimit = 2000
export const MAX_CLAUSES = 32
export const IN_TITLE = 'in:title'
const tokenizer = new Tokenizer()
const quotes = '"“”„«»'
const piecePattern = new RegExp(`(-?)(tag:)?(?:[${quotes}]([^${quotes}]*)([${quotes}]?)|([^\\s${quotes}]+))`, 'giu')

interface QueryOptions {
  /** The word at the very end is still being typed. */
  lastIsPrefix?: boolean
  /** Unquoted words also match their other forms. */
  forms?: boolean
}

/** Never throws. */
export function parseQuery(text: string, { lastIsPrefix = false, forms = false }: QueryOptions = {}): Query {
  const query: Query = { required: [], excluded: [] }
  const asked = text.slice(0, textLimit)
  const { limits, others = [] } = Object.groupBy(asked.matchAll(piecePattern), ([whole]) =>
    whole.toLowerCase() === IN_TITLE ? 'limits' : 'others',
  )
  if (limits) query.inTitle = true
  const pieces = others.flatMap(
    (match) => readPiece(match, lastIsPrefix && match.index + match[0].length === text.length, forms) ?? [],
  )
  const seen = new Set<string>()
  for (const group of groupAlternatives(pieces)) {
    const [first, ...alternatives] = group
    const key = JSON.stringify(group)
    if (!first || seen.has(key) || seen.size >= MAX_CLAUSES) continue
    seen.add(key)
    const { clause, excluded } = first
    const or = alternatives.flatMap((other) => other.clause ?? [])
    if (clause) query[excluded ? 'excluded' : 'required'].push(or.length > 0 ? { ...clause, or } : clause)
    else query.tags = [...(query.tags ?? []), { names: group.flatMap(({ tag }) => tag ?? []), excluded }]
  }
  return query
}

/** A clause or a tag. */
interface Piece {
  clause?: Clause
  tag?: string
  excluded: boolean
  /** Whether it is a bare `OR`. */
  operator?: boolean
}

function readPiece(
  [whole, minus, tag, quoted = '', closing, bare]: RegExpExecArray,
  typing: boolean,
  forms: boolean,
): Piece | undefined {
  // Two dashes start a command-line flag, which is searched for.
  const excluded = minus === '-' && !whole.startsWith('--')
  if (tag) return { tag: bare ?? quoted, excluded }
  const star = bare?.endsWith('*') ?? false
  const loose = bare !== undefined && !star && !excluded
  const clause =
    bare === undefined ? read(quoted, typing && closing === '', false) : read(bare, star || (typing && !excluded), loose)
  if (!clause) return undefined
  if (forms && loose) {
    const joined = clause.kind === 'phrase' ? clause.parts.map(({ term }) => term).join('') : ''
    clause.forms =
      clause.kind === 'word' ? formsOf(clause.term) : /^[a-z]\w{1,40}$/.test(joined) ? [joined, ...formsOf(joined)] : []
  }
  return { clause, excluded, operator: whole === 'OR' }
}

/** Groups pieces joined by `OR`. It joins words with words and tags with tags; anywhere else it is an ordinary word. */
function groupAlternatives(pieces: readonly Piece[]): Piece[][] {
  const groups: Piece[][] = []
  let alternatives = 0
  for (let at = 0; at < pieces.length; at++) {
    const [before, piece, after] = [pieces[at - 1], pieces[at], pieces[at + 1]]
    if (piece?.operator && before && after && !before.excluded && !after.excluded && !before.clause === !after.clause) {
      if (alternatives++ < MAX_CLAUSES) groups.at(-1)?.push(after)
      at++
    } else if (piece) groups.push([piece])
  }
  return groups
}

/** Every word of `text` with its position. */
export function sequenceOf(text: string): NonNullable<Query['sequence']> {
  const clause = read(text.slice(0, textLimit), false, false)
  return clause?.kind === 'phrase' ? clause.parts : []
}

function read(text: string, prefix: boolean, typos: boolean): Clause | undefined {
  const parts: Phrase['parts'] = []
  tokenizer.open(text, true)
  const decoder = new TextDecoder()
  for (let count = tokenizer.fill(); count > 0; count = tokenizer.fill()) {
    for (let i = 0; i < count; i++) {
      const term = decoder.decode(tokenizer.bytes.subarray(tokenizer.from[i], tokenizer.to[i]))
      const alone = isIdeograph(term)
      parts.push({ term, offset: tokenizer.position[i] ?? 0, prefix: alone })
    }
  }
  const last = parts.at(-1)
  const first = parts[0]
  if (!last || !first) return undefined
  if (prefix) last.prefix = true
  if (parts.length > 1) return { kind: 'phrase', parts }
  return { kind: 'word', term: first.term, prefix: first.prefix, typos: typos ? allowedTypos(first.term) : 0 }
}

/** Allows one typo from four letters and two from eight, but none in emoji or terms with digits. */
export function allowedTypos(term: string): number {
  const letters = [...term].length
  return letters < 4 || !/\p{L}/u.test(term) || /[\p{N}.]/u.test(term) ? 0 : letters < 8 ? 1 : 2
}

/** Whether a term is one character of a bigram-indexed script. It then matches every bigram it starts. */
export function isIdeograph(term: string): boolean {
  const codePoint = term.codePointAt(0) ?? 0
  return term.length === (codePoint > 0xffff ? 2 : 1) && classOf(lookUp(codePoint)) === ideograph
}
