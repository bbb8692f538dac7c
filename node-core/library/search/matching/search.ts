// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/**
 * Searches one account's index as committed when the search starts. Every required clause must match. BM25 uses index-wide
 * statistics, so ranking does not depend on segmentation.
 */
import { setImmediate } from 'node:timers/promises'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { OpenSegment } from '../segments/open-segment.ts'
import { type IndexDeps, SegmentSet } from '../segments/segment-set.ts'
import type { Language } from '../text/languages.ts'
import type { Clause, Query, Word } from '../text/query.ts'
import { withStemForms } from '../text/stem-forms.ts'
import { allOf, anyOf, applyFilter, type Candidates, hasFilters, removeExcluded, type SearchFilter } from './candidates.ts'
import { type Scored, scoreConversations } from './conversations.ts'
import { match } from './match.ts'
import { entriesWith, type Matches, type ResolvedClause } from './matches.ts'
import { inverseDocumentFrequency, lengthNorms, TopHits } from './rank.ts'
import { byRank, type Hit, hitsOf, offerAll, relevance, type SearchAfter, times } from './score.ts'
import { fuzzyTerms } from './typos.ts'
import { libraryLanguage, vocabularyOf } from './word-forms.ts'

export type { Hit }

export interface SearchOptions extends SearchFilter {
  /** By relevance (`best`, the default) or by time. */
  order?: 'best' | 'newest' | undefined
  /** Matches documents with any required clause, ranked with their conversations. */
  nearest?: boolean
  /** Maximum number of hits. */
  limit: number
  /** The last hit of the previous page. */
  after?: SearchAfter | undefined
}

export interface SearchResult {
  hits: Hit[]
  /** Whether there are hits after these. */
  more: boolean
  /** Number of matches across all pages. */
  estimatedTotal: number
}

/** Words in fewer documents than this also get fuzzy matches. */
const fewDocuments = 3
/** Matches to process before yielding to the event loop. */
const matchesPerTurn = 20_000
/** Maximum attempts when merges remove segments during a search. */
const attempts = 8

export interface SearchIndex {
  /** Errors: `seal-broken`, `storage-corrupt`, storage errors, the abort reason of `signal`. */
  search(query: Query, options: SearchOptions, signal?: AbortSignal): Promise<SearchResult>
  /** The most common Latin-script language of the documents. */
  language(): Promise<Language | undefined>
  /** Adds the indexed words that share a stem with the query's unquoted words to their `forms`. */
  withStemForms(query: Query, language: Language): Promise<Query>
  /** For snippets of nearest matches, which take a word for a typo only if the library has no form of it. */
  withoutUnusedTypos(query: Query): Promise<Query>
  /** Frees all cached data. */
  release(): void
}

/** Creates an account's index. `parts.cache` can be shared between accounts. */
export function searchIndex(parts: IndexDeps): SearchIndex {
  const segments = new SegmentSet(parts)
  async function retried<T>(read: () => Promise<T>): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await read()
      } catch (error) {
        if (!isVivimError(error, 'conflict')) throw error
        if (attempt === attempts) throw new VivimError('storage-corrupt', 'The search index lacks a block.', { cause: error })
        segments.forget()
      }
    }
  }
  return {
    search: (query, options, signal) => retried(() => searchOnce(segments, query, options, signal)),
    language: () => retried(async () => libraryLanguage(await segments.current())),
    withStemForms: (query, language) =>
      retried(async () => withStemForms(vocabularyOf(await segments.current()), query, language)),
    withoutUnusedTypos: (query) =>
      retried(async () => {
        const current = await segments.current()
        const strict = async (clause: Clause): Promise<Clause> =>
          clause.kind === 'word' && !(await isUnknown(current, clause)) ? { ...clause, typos: 0 } : clause
        return { ...query, required: await Promise.all(query.required.map(strict)) }
      }),
    release() {
      segments.clear()
      parts.cache.clear()
    },
  }
}

async function searchOnce(set: SegmentSet, query: Query, options: SearchOptions, signal?: AbortSignal): Promise<SearchResult> {
  signal?.throwIfAborted()
  if (query.required.length === 0) return { hits: [], more: false, estimatedTotal: 0 }
  const { nearest = false } = options
  const workPolicy = pacer(signal)
  const segments = await set.current()
  const required = await Promise.all(query.required.map((clause) => resolve(segments, clause, nearest)))
  const excluded = await Promise.all(query.excluded.map((clause) => resolve([], clause, false)))
  const matching = required.map(() => ({ clause: 0, exact: 0 }))
  const found: { segment: OpenSegment; candidates: Candidates }[] = []
  for (const segment of segments) {
    const matches = await matchAll(segment, required, matching, nearest, workPolicy)
    if (matches) {
      const candidates = nearest ? anyOf(matches, segment.header.documents) : allOf(matches)
      if (candidates.count > 0) {
        const out: Matches[] = []
        for (const clause of excluded) {
          out.push(await match(segment, clause))
          await workPolicy(out.at(-1)!.count)
        }
        removeExcluded(candidates, await set.deleted(segment), out)
        if (hasFilters(options)) await applyFilter(segment, candidates, options)
        if (candidates.count > 0) found.push({ segment, candidates })
      }
    }
  }
  const documents = segments.reduce((sum, { header: facts }) => sum + facts.documents, 0)
  const words = segments.reduce((sum, { header: facts }) => sum + facts.words, 0)
  const rarities = {
    clauses: matching.map(({ clause }) => inverseDocumentFrequency(documents, clause)),
    exact: matching.map(({ exact }) => inverseDocumentFrequency(documents, exact)),
  }
  const norms = lengthNorms(words / Math.max(1, documents))
  const scoresOf = (segment: OpenSegment, candidates: Candidates) =>
    options.order === 'newest' ? times(segment, candidates) : relevance(segment, candidates, rarities, norms, nearest)
  const scored: Scored[] = []
  for (const { segment, candidates } of found) {
    scored.push({ segment, candidates, scores: await scoresOf(segment, candidates) })
    await workPolicy(candidates.count)
  }
  if (nearest && options.order !== 'newest') await scoreConversations(segments, scored)
  const hits = await bestOf(scored, options)
  return {
    hits: hits.slice(0, options.limit),
    more: hits.length > options.limit,
    estimatedTotal: found.reduce((sum, { candidates }) => sum + candidates.count, 0),
  }
}

/** The first `limit + 1` hits of all segments. */
async function bestOf(found: readonly Scored[], { limit, after }: SearchOptions): Promise<Hit[]> {
  let hits: Hit[] = []
  for (const { segment, candidates, scores } of found) {
    const least = hits.length > limit ? hits[limit]!.score : Number.NEGATIVE_INFINITY
    const best = new TopHits(Math.min(limit + 1, candidates.count))
    await offerAll(segment, candidates, scores, best, least, after)
    if (best.count > 0) {
      hits = [...hits, ...(await hitsOf(segment, best))]
      hits.sort(byRank)
      hits.length = Math.min(hits.length, limit + 1)
    }
  }
  return hits
}

type Pace = (matches: number) => Promise<void> | undefined

/** Counts one search's work across clauses and segments, and lets other requests run in between. */
function pacer(signal: AbortSignal | undefined): Pace {
  let work = 0
  return (matches) => {
    work += matches
    if (work < matchesPerTurn) return undefined
    work = 0
    return setImmediate().then(() => signal?.throwIfAborted())
  }
}

/**
 * Returns each clause's matches, or undefined if any has none and all are needed. Always adds document frequencies to `matching`, because
 * ranking needs them from every segment.
 */
async function matchAll(
  segment: OpenSegment,
  clauses: readonly ResolvedClause[],
  matching: { clause: number; exact: number }[],
  nearest: boolean,
  workPolicy: Pace,
): Promise<Matches[] | undefined> {
  const all: Matches[] = []
  let some = true
  for (const [c, clause] of clauses.entries()) {
    const figures = matching[c]!
    if (!some && clause.kind === 'word' && !clause.prefix && clause.alike.length === 0) {
      const entry = segment.find(clause.term)
      figures.clause += (entry instanceof Promise ? await entry : entry)?.documents ?? 0
      continue
    }
    const matches = match(segment, clause)
    const found = matches instanceof Promise ? await matches : matches
    figures.clause += found.count
    if (found.exact) for (let i = 0; i < found.count; i++) if (found.exact[i]! > 0) figures.exact++
    if (found.count === 0 && !nearest) some = false
    all.push(found)
    // A phrase reads the positions of its words even where it does not match.
    await workPolicy(clause.kind === 'phrase' ? segment.header.documents / 4 : found.count)
  }
  return some ? all : undefined
}

const bytesOf = (term: string): Uint8Array => new TextEncoder().encode(term)

/**
 * Encodes a clause and adds its other forms, and fuzzy variants if its word is rare in `segments`. In a search for `nearest`
 * matches they would count like the word, so they are added only if no form of it is indexed.
 */
async function resolve(segments: readonly OpenSegment[], { or, ...clause }: Clause, nearest: boolean): Promise<ResolvedClause> {
  if (or)
    return { kind: 'any', alike: [], clauses: await Promise.all([clause, ...or].map((one) => resolve(segments, one, nearest))) }
  const forms: Uint8Array[] = []
  for (const form of clause.forms?.map(bytesOf) ?? []) if (await isIndexed(segments, form)) forms.push(form)
  if (clause.kind === 'phrase') {
    const phrase: ResolvedClause = { kind: 'phrase', parts: clause.parts.map((part) => ({ ...part, term: bytesOf(part.term) })) }
    return forms.length > 0 ? { kind: 'any', clauses: [phrase], alike: forms } : phrase
  }
  const term = bytesOf(clause.term)
  const rare =
    clause.typos > 0 &&
    segments.length > 0 &&
    (await (nearest ? isUnknown(segments, clause) : isRare(segments, clause, term, fewDocuments)))
  return {
    kind: 'word',
    term,
    prefix: clause.prefix,
    alike: rare ? [...forms, ...(await fuzzyTerms(segments, term, clause.typos))] : forms,
  }
}

async function isIndexed(segments: readonly OpenSegment[], term: Uint8Array): Promise<boolean> {
  for (const segment of segments) if (await segment.find(term)) return true
  return false
}

async function isUnknown(segments: readonly OpenSegment[], word: Word): Promise<boolean> {
  for (const form of word.forms ?? []) if (await isIndexed(segments, bytesOf(form))) return false
  return await isRare(segments, word, bytesOf(word.term), 1)
}

async function isRare(segments: readonly OpenSegment[], { prefix }: Word, term: Uint8Array, few: number): Promise<boolean> {
  let documents = 0
  for (const segment of segments) {
    if (prefix) {
      for await (const entries of entriesWith(segment, term)) {
        for (const entry of entries) documents += entry.documents
        if (documents >= few) return false
      }
      continue
    }
    const entry = segment.find(term)
    documents += (entry instanceof Promise ? await entry : entry)?.documents ?? 0
    if (documents >= few) return false
  }
  return true
}
