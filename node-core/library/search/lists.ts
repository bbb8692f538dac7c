/** The two orders of results: by message, and with one entry for each conversation. */
import { NEAREST_AFTER_EXACT } from '../../contract/api/library/search.ts'
import { type Clause, isIdeograph, type Query } from '../../text/search/query.ts'
import type { Position } from './cursor.ts'
import { byRank } from './matching/score.ts'
import type { Hit, SearchIndex, SearchOptions } from './matching/search.ts'

export interface Asked {
  index: SearchIndex
  options: SearchOptions
  /** Whether hits with only some of the words are wanted. */
  nearest: boolean
  query: Query
  /** The query without its stop words. Undefined if it has no word to give up. */
  question(): Promise<Query | undefined>
  /** The hits of tags, which the index does not hold. */
  tagged: Hit[]
  signal: AbortSignal
}
export interface Listed extends Hit {
  /** What to highlight. */
  query: Query
  nearest?: boolean
  also?: Hit[]
  passages?: number
  isStrong?: boolean
}
export interface List {
  hits: Listed[]
  next: Position | undefined
  total: number
  /** Whether nothing has all the words. */
  nearest?: boolean
}

/** A search with more exact hits than this gets no nearest matches. */
const MAX_EXACT_HITS = 500

/** A script without spaces is searched as pairs of characters, of which a word has about two. */
const wordsIn = (clauses: readonly Clause[]): number =>
  clauses.reduce((sum, clause) => sum + (clause.kind === 'word' && isIdeograph([...clause.term][0] ?? '') ? 0.5 : 1), 0)

/** Whether a nearest match has three of the words, or more than half. It is then more often right than a match by meaning. */
export function hasMostWords({ query: { required }, clauses = 0 }: Listed): boolean {
  const found = wordsIn(required.filter((_, at) => clauses & (1 << at)))
  return found >= 3 || found > wordsIn(required) / 2
}

/** A note that stands on its own has conversation 0. */
const groupOf = ({ conversation, ordinal }: Hit): number => conversation || -1 - ordinal

/** Past the exact hits, `position` is the number of nearest conversations that were listed. */
export async function listMessages(asked: Asked, position?: Position): Promise<List> {
  const { index, options, query, tagged, signal } = asked
  const { limit } = options
  const after = typeof position === 'object' ? position : undefined
  const exact = await index.search(query, { ...options, after }, signal)
  const total = exact.estimatedTotal + tagged.length
  const ranked = [...tagged.filter((hit) => !after || byRank(after, hit) < 0), ...exact.hits].sort(byRank)
  const hits: Listed[] = typeof position === 'number' ? [] : ranked.slice(0, limit).map((hit) => ({ ...hit, query }))
  if (hits.length > 0 && (exact.more || ranked.length > limit)) return { hits, next: hits.at(-1), total }

  const question = asked.nearest && total <= MAX_EXACT_HITS && (await asked.question())
  if (!question) return { hits, next: undefined, total }
  const shown = await index.withoutUnusedTypos(question, options)
  const asNearest = ({ conversation, ordinal, role, time, score, clauses = 0 }: Hit): Listed => ({
    clauses,
    conversation,
    ordinal,
    role,
    time,
    score,
    query: shown,
    nearest: true,
  })
  if (total === 0) {
    const loose = await index.search(question, { ...options, after, nearest: true }, signal)
    const next = loose.more ? loose.hits.at(-1) : undefined
    return { hits: loose.hits.map(asNearest), next, total: loose.estimatedTotal, nearest: loose.estimatedTotal > 0 }
  }
  const everyExact = position === undefined ? exact : await index.search(query, { ...options, limit: MAX_EXACT_HITS }, signal)
  const seen = new Set([...tagged, ...everyExact.hits].map(groupOf))
  const notes = seen.values().filter((id) => id < 0)
  const conversation = (id: number): boolean => !seen.has(id) && (options.conversation?.(id) ?? true)
  const most = NEAREST_AFTER_EXACT + notes.toArray().length
  const nearest = { ...options, conversation, order: 'best', limit: most, partial: most, orNearest: true } as const
  const found = await index.conversations(question, nearest, signal)
  const following = found.hits.filter((hit) => !seen.has(groupOf(hit))).slice(0, NEAREST_AFTER_EXACT)
  const start = typeof position === 'number' ? position : 0
  const end = start + limit - hits.length
  return { hits: [...hits, ...following.slice(start, end).map(asNearest)], next: end < following.length ? end : undefined, total }
}

export async function listConversations(asked: Asked): Promise<List> {
  const { index, options, nearest, tagged, signal } = asked
  const question = (await asked.question()) ?? asked.query
  const seen = new Set(tagged.map(groupOf))
  const conversation =
    seen.size > 0 ? (id: number): boolean => !seen.has(id) && (options.conversation?.(id) ?? true) : options.conversation
  const partial = nearest ? NEAREST_AFTER_EXACT : 0
  const found = await index.conversations(question, { ...options, conversation, partial, orNearest: nearest }, signal)
  const query = await index.withoutUnusedTypos(question, options)
  const entries = found.hits.map(({ complete, ...entry }): Listed => ({ ...entry, query, nearest: !complete }))
  const isNearest = found.nearest && tagged.length === 0
  const hits = [...tagged.map((hit): Listed => ({ ...hit, query })), ...entries]
  const tier = (hit: Listed): number => Number(options.order === 'newest' && !hit.nearest)
  if (tagged.length > 0) hits.sort((a, b) => tier(b) - tier(a) || byRank(a, b))
  return {
    hits: hits.slice(0, options.limit),
    next: found.more || hits.length > options.limit ? options.limit : undefined,
    total: tagged.length + (found.nearest && !isNearest ? 0 : found.estimatedTotal),
    nearest: isNearest && hits.length > 0,
  }
}
