// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/**
 * Searches one account's index as committed when the search starts. BM25 uses index-wide statistics, so ranking does not depend
 * on segmentation.
 */
import { setImmediate } from 'node:timers/promises'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Clause, Query } from '../../../text/search/query.ts'
import { documentsIn, raritiesIn } from '../related/reads.ts'
import type { OpenSegment } from '../segments/open-segment.ts'
import { seek } from '../segments/postings.ts'
import { type IndexDeps, SegmentSet } from '../segments/segment-set.ts'
import type { Language } from '../text/languages.ts'
import { withStemForms } from '../text/stem-forms.ts'
import {
  allOf,
  anyOf,
  applyFilter,
  type Candidates,
  hasFilters,
  outsideDates,
  removeExcluded,
  type SearchFilter,
} from './candidates.ts'
import { type Ranking, type Scored, scoreConversations, weighMessages } from './conversations.ts'
import { completeIn, type Entry, type EntryOptions, entriesOf } from './entries.ts'
import { match } from './match.ts'
import { FEW_DOCUMENTS, type Matches, type ResolvedClause } from './matches.ts'
import { inverseDocumentFrequency, lengthNorms, TopHits } from './rank.ts'
import { bytesOf, isUnknown, resolve, type Snapshot, withoutTypos } from './resolve.ts'
import { byRank, type Hit, hitAt, offerAll, type Place, relevance, type SearchAfter, times } from './score.ts'
import { hasPrefix, type ReadTexts, SecretFilter } from './secrets.ts'
import { libraryLanguage, vocabularyOf } from './word-forms.ts'
import { findRuns, RUN_WORDS, type RunWord } from './word-runs.ts'

export type { Entry, Hit }

export interface SearchOptions extends SearchFilter {
  /** By relevance (`best`, the default) or by time. */
  order?: 'best' | 'newest' | undefined
  /** Matches documents with any required clause, ranked with their conversations. Otherwise every one must match. */
  nearest?: boolean
  /** Maximum number of hits. */
  limit: number
  /** The last hit of the previous page. */
  after?: SearchAfter | undefined
  /** If given, words inside credentials match nothing. */
  read?: ReadTexts | undefined
  /** Words outside `conversation` affect neither rarity nor the choice of typos. `read` implies it. */
  isConfined?: boolean
}

export interface SearchResult {
  hits: Hit[]
  /** Whether there are hits after these. */
  more: boolean
  /** Number of matches across all pages. With `read`, only those that were checked count. */
  estimatedTotal: number
}

export interface ConversationResult extends SearchResult {
  hits: Entry[]
  /** Whether no conversation has all the words. Only then does the total count the others. */
  nearest: boolean
}

/** Matches to process before yielding to the event loop. */
const matchesPerTurn = 20_000
/** Maximum attempts when merges remove segments during a search. */
const attempts = 8

export interface SearchIndex {
  /** Errors: `seal-broken`, `storage-corrupt`, storage errors, the abort reason of `signal`. */
  search(query: Query, options: SearchOptions, signal?: AbortSignal): Promise<SearchResult>
  /** Like `search`, with one entry for each conversation. */
  conversations(query: Query, options: SearchOptions & EntryOptions, signal?: AbortSignal): Promise<ConversationResult>
  /** Every conversation whose messages, title and notes together have all the words. No word is taken for a typo. */
  having(query: Query, filter: SearchFilter, signal?: AbortSignal): Promise<number[]>
  /** The most common Latin-script language of the documents. */
  language(): Promise<Language | undefined>
  /** Adds the indexed words that share a stem with the query's unquoted words to their `forms`. */
  withStemForms(query: Query, language: Language): Promise<Query>
  /** For snippets of nearest matches, which take a word for a typo only if the library has no form of it. */
  withoutUnusedTypos(query: Query, options: SearchOptions): Promise<Query>
  /** How rare each word is. */
  rarities(words: readonly string[]): Promise<number[]>
  /** The documents of the wanted conversations, oldest first. */
  documentsOf(isWanted: (conversation: number) => boolean): Promise<Hit[]>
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
    search: (query, options, signal) => retried(async () => searchMessages(await prepare(segments, query, options, signal))),
    conversations: (query, options, signal) =>
      retried(async () => searchConversations(await prepare(segments, query, { ...options, nearest: true }, signal), options)),
    having: (query, filter, signal) =>
      retried(async () => {
        const exact = { ...query, required: query.required.map(withoutTypos) }
        const search = await prepare(segments, exact, { ...filter, limit: 0, nearest: true }, signal)
        return completeIn(await rankWithinDates(search), exact.required.length)
      }),
    language: () => retried(async () => libraryLanguage(await segments.current())),
    withStemForms: (query, language) =>
      retried(async () => withStemForms(vocabularyOf(await segments.current()), query, language)),
    withoutUnusedTypos: (query, options) =>
      retried(async () => {
        const index = await snapshotOf(segments, options)
        const strict = async (clause: Clause): Promise<Clause> =>
          clause.kind === 'word' && clause.typos > 0 && !(await isUnknown(index, clause)) ? { ...clause, typos: 0 } : clause
        return { ...query, required: await Promise.all(query.required.map(strict)) }
      }),
    rarities: (words) => retried(() => raritiesIn(segments, words)),
    documentsOf: (isWanted) => retried(() => documentsIn(segments, isWanted)),
    release() {
      segments.clear()
      parts.cache.clear()
    },
  }
}

async function snapshotOf(set: SegmentSet, { read, isConfined, conversation }: SearchOptions): Promise<Snapshot> {
  const segments = await set.current()
  return { segments, secrets: read || isConfined ? new SecretFilter(set, segments, read, conversation) : undefined }
}

interface Search extends Snapshot {
  set: SegmentSet
  options: SearchOptions
  required: ResolvedClause[]
  excluded: ResolvedClause[]
  runWords: RunWord[]
  /** Whether the number of each clause's matches may affect the order. */
  counted: boolean[]
  workPolicy: Pace
}

async function prepare(set: SegmentSet, query: Query, options: SearchOptions, signal?: AbortSignal): Promise<Search> {
  signal?.throwIfAborted()
  const index = await snapshotOf(set, options)
  const required = await Promise.all(query.required.map((clause) => resolve(index, clause, options.nearest ?? false)))
  const excluded = await Promise.all(query.excluded.map((clause) => resolve({ segments: [] }, clause, false)))
  const { sequence = [] } = query
  const runWords = (sequence.length >= RUN_WORDS && options.order !== 'newest' ? sequence : []).map(
    ({ term, offset }): RunWord => ({ clause: { kind: 'word', term: bytesOf(term), prefix: false, alike: [] }, offset }),
  )
  for (const clause of [...required, ...excluded, ...runWords.map((word) => word.clause)]) await index.secrets?.audit(clause)
  // A short prefix has too many matches to read, and their number would tell whether a credential is among them.
  const counted = required.map((clause) => !(options.read && hasPrefix(clause)))
  return { ...index, set, options, required, excluded, runWords, counted, workPolicy: pacer(signal) }
}

/** Repeats `attempt` until the documents on which its result rests were read and match without their credentials. */
async function confirmed<Result extends { places: Place[] }>(
  { secrets, required, excluded, runWords, options }: Search,
  attempt: (limit: number) => Promise<Result>,
): Promise<Result> {
  for (let round = 0; ; round++) {
    // An exclusion can reject page after page, so later rounds read further ahead.
    const result = await attempt(options.limit * 2 ** Math.min(6, Math.max(0, round - 2)))
    const clauses = [...required, ...runWords.map(({ clause }) => clause)]
    if (!secrets || (await secrets.confirm(result.places, clauses, excluded))) return result
  }
}

async function searchMessages(search: Search): Promise<SearchResult> {
  const { limit, after, nearest, order } = search.options
  const { hits, total } = await confirmed(search, async (most) => {
    const scored = await scoreMessages(search)
    // Only its best message gets a conversation's score, which keeps one conversation from filling the page.
    const ranking = nearest && order !== 'newest' ? await rankConversations(search, scored) : undefined
    if (ranking)
      for (const row of ranking.rows) {
        const { of, at } = ranking.best(row)
        of.scores[at]! += ranking.scores[row]!
      }
    const best = await bestOf(scored, most, after)
    for (const { hit } of best) {
      const clauses = ranking?.clauses[ranking.ids.indexOf(hit.conversation)]
      if (clauses) hit.clauses = clauses
    }
    const matches = scored.reduce((sum, { candidates }) => sum + candidates.count, 0)
    return { hits: best.slice(0, limit + 1).map(({ hit }) => hit), places: best, total: matches }
  })
  return { hits: hits.slice(0, limit), more: hits.length > limit, estimatedTotal: search.options.read ? hits.length : total }
}

async function searchConversations(search: Search, options: EntryOptions): Promise<ConversationResult> {
  const { limit } = options
  const { entries, complete, listed } = await confirmed(search, async (most) =>
    entriesOf(await rankWithinDates(search), search.required.length, { ...options, limit: most }),
  )
  const checked = entries.slice(0, limit + 1)
  const total = search.options.read
    ? complete > 0
      ? Math.max(1, checked.filter((entry) => entry.complete).length)
      : checked.length
    : complete || listed
  return { hits: entries.slice(0, limit), more: entries.length > limit, estimatedTotal: total, nearest: complete === 0 }
}

/** The dates choose the conversations. One that began before them still has the words of its title and first messages. */
async function rankWithinDates(search: Search): Promise<Ranking> {
  const scored = await scoreMessages({ ...search, options: { ...search.options, from: undefined, to: undefined } })
  for (const one of scored) one.outside = await outsideDates(one.segment, one.candidates, search.options)
  return await rankConversations(search, scored)
}

async function rankConversations(search: Search, scored: Scored[]): Promise<Ranking> {
  const { segments, runWords, secrets, counted, options } = search
  if (options.order !== 'newest') {
    if (runWords.length > 0) await findRuns(segments, scored, runWords, secrets)
    weighMessages(scored)
  }
  return await scoreConversations(segments, scored, counted)
}

async function scoreMessages(search: Search): Promise<Scored[]> {
  const { segments, required, counted, secrets, options, workPolicy } = search
  const { nearest = false } = options
  const matching = required.map(() => ({ clause: 0, exact: 0 }))
  const found: { segment: OpenSegment; candidates: Candidates }[] = []
  for (const segment of required.length > 0 ? segments : []) {
    const candidates = await candidatesIn(segment, search, matching)
    if (candidates?.count) found.push({ segment, candidates })
  }
  const documents = segments.reduce((sum, { header: facts }) => sum + facts.documents, 0)
  const words = segments.reduce((sum, { header: facts }) => sum + facts.words, 0)
  const rarityOf = (matches: number, c: number): number =>
    inverseDocumentFrequency(documents, counted[c] ? matches : Math.min(documents, FEW_DOCUMENTS))
  const rarities = {
    clauses: matching.map(({ clause }, c) => rarityOf(clause, c)),
    exact: matching.map(({ exact }, c) => rarityOf(exact, c)),
  }
  const norms = lengthNorms(words / Math.max(1, documents))
  const scored: Scored[] = []
  for (const { segment, candidates } of found) {
    const scores = await (options.order === 'newest'
      ? times(segment, candidates)
      : relevance(segment, candidates, rarities, norms, nearest))
    for (const clause of search.excluded)
      for (const document of (await secrets?.excluded(segment, clause)) ?? []) {
        const at = seek(candidates.documents, 0, candidates.count, document)
        if (at < candidates.count && candidates.documents[at] === document) scores[at] = Number.NaN
      }
    scored.push({ segment, candidates, scores })
    await workPolicy(candidates.count)
  }
  return scored
}

type Frequencies = { clause: number; exact: number }[]

async function candidatesIn(segment: OpenSegment, search: Search, matching: Frequencies): Promise<Candidates | undefined> {
  const { set, options, excluded, secrets, workPolicy } = search
  const matches = await matchAll(segment, search, matching)
  const candidates = matches && (options.nearest ? anyOf(matches, segment.header.documents) : allOf(matches))
  if (!candidates?.count) return undefined
  const out: Matches[] = []
  for (const clause of secrets ? [] : excluded) {
    out.push(await match(segment, clause))
    await workPolicy(out.at(-1)!.count)
  }
  removeExcluded(candidates, await set.deleted(segment), out)
  if (hasFilters(options)) await applyFilter(segment, candidates, options)
  return candidates
}

/** The first `limit + 1` hits of all segments. Only those that may be among them are loaded. */
async function bestOf(
  found: readonly Scored[],
  limit: number,
  after: SearchAfter | undefined,
): Promise<(Place & { hit: Hit })[]> {
  let places: (Place & { score: number })[] = []
  let least = Number.NEGATIVE_INFINITY
  for (const { segment, candidates, scores } of found) {
    const best = new TopHits(Math.min(limit + 1, candidates.count))
    await offerAll(segment, candidates, scores, best, least, after)
    if (best.count === 0) continue
    for (const { score, document } of best.sorted()) places.push({ segment, document, score })
    least = places.sort((a, b) => b.score - a.score)[limit]?.score ?? least
    // Keep equal scores. Ties can only be ordered once their hits are loaded.
    places = places.filter(({ score }) => score >= least)
  }
  const hits: (Place & { hit: Hit })[] = []
  for (const { score, ...place } of places) hits.push({ ...place, hit: await hitAt(place, score) })
  return hits.sort((a, b) => byRank(a.hit, b.hit)).slice(0, limit + 1)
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
  { required, secrets, options, workPolicy }: Search,
  matching: Frequencies,
): Promise<Matches[] | undefined> {
  // The dictionary has the frequency of a single term, so a segment that lacks one needs no postings of the others.
  const frequencies: (number | undefined)[] = []
  if (!secrets && !options.nearest && required.length > 1)
    for (const [c, clause] of required.entries()) {
      if (clause.kind !== 'word' || clause.prefix || clause.alike.length > 0) continue
      const entry = segment.find(clause.term)
      frequencies[c] = (entry instanceof Promise ? await entry : entry)?.documents ?? 0
    }
  const all: Matches[] = []
  let some = !frequencies.includes(0)
  for (const [c, clause] of required.entries()) {
    const figures = matching[c]!
    if (!some && frequencies[c] !== undefined) {
      figures.clause += frequencies[c]
      continue
    }
    const matches = secrets ? secrets.match(segment, clause) : match(segment, clause)
    const found = matches instanceof Promise ? await matches : matches
    figures.clause += found.count
    if (found.exact) for (let i = 0; i < found.count; i++) if (found.exact[i]! > 0) figures.exact++
    if (found.count === 0 && !options.nearest) some = false
    all.push(found)
    // A phrase reads the positions of its words even where it does not match.
    await workPolicy(clause.kind === 'phrase' ? segment.header.documents / 4 : found.count)
  }
  return some ? all : undefined
}
