/** Offline text matching, by the node's query rules. There is no typo tolerance, and ranking uses term frequency. */

import { shortenedQuery } from '../../node-core/text/long-query.ts'
import { matchesText, occurrencesOf } from '../../node-core/text/search/occurrences.ts'
import { type Clause, parseQuery, type Query } from '../../node-core/text/search/query.ts'
import { snippet } from '../../node-core/text/search/snippet.ts'
import { withoutTerminalCodes } from '../../node-core/text/terminal-codes.ts'

/** [from, to) in UTF-16 code units of the text. */
export type Mark = [from: number, to: number]

const withoutTypos = (clause: Clause): Clause => ({
  ...clause,
  ...(clause.kind === 'word' && { typos: 0 }),
  ...(clause.or && { or: clause.or.map(withoutTypos) }),
})

/** `prefix` treats the last word as unfinished. */
export function queryOf(text: string, prefix: boolean): Query {
  const query = parseQuery(shortenedQuery(text), { lastIsPrefix: prefix, forms: true })
  return { ...query, required: query.required.map(withoutTypos) }
}

export interface Matches {
  /** In the text's order. */
  readonly marks: Mark[]
  /** The indexes of the required clauses that the text has. */
  readonly clauses: ReadonlySet<number>
}

/** Finds the query's required clauses in a text. Unlike `findMatches`, it does not need all of them. */
export function matchesIn(text: string, query: Query): Matches {
  const found = occurrencesOf(text, query)
  // `occurrencesOf` numbers each alternative of an `OR` separately. This maps those numbers back to the required clauses.
  const owners = query.required.flatMap(({ or = [] }, index) => [index, ...or.map(() => index)])
  const ends = new Map<number, number>()
  for (const { start, end } of found) ends.set(start, Math.max(end, ends.get(start) ?? 0))
  return { marks: [...ends].sort(([a], [b]) => a - b), clauses: new Set(found.flatMap(({ clause }) => owners[clause] ?? [])) }
}

export const isExcluded = (text: string, { excluded }: Query): boolean => excluded.some((clause) => matchesText(text, clause))

/** The matches, or undefined unless this one text satisfies the whole query. */
export function findMatches(text: string, query: Query): Mark[] | undefined {
  const { marks, clauses } = matchesIn(text, query)
  return marks.length > 0 && clauses.size === query.required.length && !isExcluded(text, query) ? marks : undefined
}

/** The passage with the most matches, on one line. */
export function snippetOf(text: string, query: Query): { text: string; marks: Mark[] } {
  const found = snippet(text, query)
  const [lead, tail] = [
    found.start > 0 ? '…' : '',
    found.start + found.text.length < withoutTerminalCodes(text).length ? '…' : '',
  ]
  return {
    text: lead + found.text.replaceAll(/\s/g, ' ') + tail,
    marks: found.marks.map(([from, to]) => [from + lead.length, to + lead.length]),
  }
}

/** Term frequency, normalized by length. */
export const scoreOf = (text: string, marks: readonly Mark[]): number => marks.length / Math.sqrt(text.length + 100)
