/** Finds one page of chat messages or people. */
import { setImmediate } from 'node:timers/promises'
import { NEAREST_AFTER_EXACT } from '../../contract/api/library/search.ts'
import type { Did } from '../../contract/ids.ts'
import { type Clause, matchesText, parseQuery, type Query, snippet } from '../../library/search/index.ts'
import type { RemoveCredentials } from '../../ports/search-results.ts'
import type { Asked, Hit, Page } from './pages.ts'
import { LANGUAGE_SAMPLE, mayMatch, type Ranking, rankingsFor } from './rank.ts'
import type { SearchSource } from './source.ts'
import { termsLeftOf } from './terms.ts'
import { type IndexedWords, vocabularyOf, type WordIndex } from './word-index.ts'

/** A hit's place in the order: its rank, its time and its id. */
export type Place = readonly [rank: number, time: number, id: string]

/** A page ends early after this many candidates that turn out not to match, or to be hidden. */
const MAX_REJECTED = 500
const HITS_PER_STEP = 10
/** A person's name is more likely to be what the user wants than a mention of it. */
const PERSON_BONUS = 1
/** An actor's URL can be too long for a cursor. */
const PLACE_ID_LENGTH = 100

const compare = (a: Place, b: Place): number => b[0] - a[0] || b[1] - a[1] || (a[2] < b[2] ? -1 : a[2] > b[2] ? 1 : 0)

interface Candidate {
  document: IndexedWords
  group: Map<unknown, IndexedWords>
  terms: string
}

interface Scored extends Candidate {
  score: number
  place: Place
}

/** A document's terms outside credentials. */
const visibleTerms = new WeakMap<IndexedWords, string>()

/** Takes the words inside credentials from each candidate that the query reaches. */
async function hideSecrets(account: Did, candidates: Candidate[], typed: Query, remove: RemoveCredentials): Promise<void> {
  const rankings = await rankingsFor(
    { ...typed, excluded: [] },
    candidates.map(({ terms }) => terms),
  )
  const loose = await rankings.nearest()
  for (const candidate of candidates) {
    const { document, terms } = candidate
    if (rankings.all.scoreOf(terms) === 0 && !loose?.scoreOf(terms)) continue
    if (!visibleTerms.has(document)) {
      await setImmediate()
      const text = (await document.part.body(account, document)) ?? ''
      const [redacted = ''] = await remove([text])
      visibleTerms.set(document, text && redacted === text ? terms : termsLeftOf(text, redacted))
    }
    candidate.terms = visibleTerms.get(document) ?? ''
  }
}

/** With `input.nearest`, documents that have some of the words follow those that have all. */
export async function findByWords(
  { index, remove }: { index: WordIndex; remove: RemoveCredentials },
  account: Did,
  kinds: readonly SearchSource['kind'][],
  input: Asked & { closed: ReadonlySet<string> },
  after: Place | undefined,
): Promise<Page<Place>> {
  const { from = 0, to = Infinity, chat } = input
  const { groups, indexing } = await index.documents(account, ({ kind }) => kinds.includes(kind))
  const inChat = await Promise.all(
    groups.map((group) => (chat === undefined ? undefined : group.values().next().value?.part.inGroup(account, chat))),
  )
  function firstCandidates(limit: number): Candidate[] {
    const found: Candidate[] = []
    for (const [at, group] of groups.entries())
      for (const document of group.values()) {
        if (found.length === limit) return found
        const { id, row, time, terms } = document
        if (time >= from && time < to && (inChat[at]?.has(row) ?? true) && !input.closed.has(id))
          found.push({ document, group, terms })
      }
    return found
  }
  const typed = parseQuery(input.q, { lastIsPrefix: input.prefix, forms: true })
  const sample = firstCandidates(LANGUAGE_SAMPLE).map(({ terms }) => terms)
  const candidates = (await mayMatch(typed, sample, groups.map(vocabularyOf))) ? firstCandidates(Infinity) : []
  if (input.withoutSecrets) await hideSecrets(account, candidates, typed, remove)
  const rankings = await rankingsFor(
    typed,
    candidates.map(({ terms }) => terms),
  )
  const visible = async (text: string | undefined): Promise<string | undefined> =>
    text && input.withoutSecrets ? (await remove([text]))[0] : text

  const scoredBy = (scoreOf: Ranking['scoreOf']): Scored[] =>
    candidates.flatMap((candidate) => {
      const { time, id, part } = candidate.document
      const matched = scoreOf(candidate.terms)
      if (matched === 0) return []
      const score = matched + (part.source.kind === 'person' ? PERSON_BONUS : 0)
      const place: Place = [input.order === 'newest' ? 0 : score, time, id.slice(-PLACE_ID_LENGTH)]
      return { ...candidate, score, place }
    })

  async function pageOf(scored: readonly Scored[], { query }: Ranking, nearest: boolean, limit = input.limit) {
    const remaining = scored.filter(({ place }) => !after || compare(after, place) < 0).sort((a, b) => compare(a.place, b.place))
    const hits: { hit: Hit; place: Place }[] = []
    let rejected = 0
    let last = after
    for (const { document, group, score, place } of remaining) {
      if (hits.length === limit || rejected === MAX_REJECTED) break
      if ((hits.length + rejected) % HITS_PER_STEP === 0) await setImmediate()
      last = place
      const { part, id, time } = document
      const text = await visible(await part.body(account, document))
      if (text === undefined && group.get(id) === document) group.delete(id)
      const has = (clause: Clause): boolean => matchesText(text ?? '', clause)
      const matches = (nearest ? query.required.some(has) : query.required.every(has)) && !query.excluded.some(has)
      const social = matches && text && (await part.source.view(account, id))
      if (!social) {
        rejected++
        continue
      }
      const { text: excerpt, marks } = snippet(text, query)
      const title = (await visible(social.title ?? undefined)) ?? null
      const hit = {
        conversation: null,
        kind: part.source.kind,
        social: { ...social, title },
        role: null,
        time: time || null,
        score,
      }
      hits.push({ hit: { ...hit, snippet: { text: excerpt, marks }, ...(nearest && { nearest }) }, place })
    }
    return { hits, last, more: hits.length + rejected < remaining.length, total: scored.length - rejected, indexing, nearest }
  }

  const exact = await pageOf(scoredBy(rankings.all.scoreOf), rankings.all, false)
  const loose = input.nearest && !exact.more ? await rankings.nearest() : undefined
  if (!loose) return exact
  if (exact.total === 0) return await pageOf(scoredBy(loose.scoreOf), loose, true)
  // A negative rank puts these after every exact hit, so that one cursor serves both lists.
  const others = scoredBy((terms) => (rankings.all.scoreOf(terms) > 0 ? 0 : loose.scoreOf(terms)))
    .map((one): Scored => ({ ...one, place: [-1 / one.score, one.place[1], one.place[2]] }))
    .sort((a, b) => compare(a.place, b.place))
  const { hits, last, more } = await pageOf(others.slice(0, NEAREST_AFTER_EXACT), loose, true, input.limit - exact.hits.length)
  return { ...exact, hits: [...exact.hits, ...hits], last: last === after ? exact.last : last, more }
}
