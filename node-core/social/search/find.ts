/** Finds one page of posts, replies, chat messages or people. */
import type { search } from '../../contract/api/library/search.ts'
import type { Did } from '../../contract/ids.ts'
import type { Input, Output } from '../../contract/method.ts'
import { matchesText, parseQuery, snippet } from '../../library/search/index.ts'
import type { Indexer } from './indexer.ts'
import type { SearchSource } from './source.ts'
import type { Indexed } from './store.ts'
import { scorerOf } from './terms.ts'

type Find = (typeof search)['search.find']
export type Hit = Output<Find>['items'][number]
/** A hit's place in the order: its rank, its time and its id. */
export type Place = readonly [rank: number, time: number, id: string]

/** A page ends early after this many candidates that turn out not to match, or to be hidden. */
const MAX_REJECTED = 500
/** A person's name is more likely to be what the user wants than a mention of it. */
const PERSON_BONUS = 1
/** An actor's URL can be too long for a cursor. */
const PLACE_ID_LENGTH = 100

const compare = (a: Place, b: Place): number => b[0] - a[0] || b[1] - a[1] || (a[2] < b[2] ? -1 : a[2] > b[2] ? 1 : 0)

export async function findSocial(
  indexer: Indexer,
  account: Did,
  kinds: readonly SearchSource['kind'][],
  { q, prefix, from = 0, to = Infinity, order, limit }: Input<Find>,
  after: Place | undefined,
) {
  const query = parseQuery(q, { lastIsPrefix: prefix, forms: true })
  const scoreOf = scorerOf(query)
  const { groups, indexing } = await indexer.documents(account, kinds)
  const candidates: { document: Indexed; group: Map<string, Indexed>; score: number; place: Place }[] = []
  for (const group of groups)
    for (const document of group.values()) {
      const { time, id, terms, part } = document
      const matched = time >= from && time < to ? scoreOf(terms) : 0
      if (matched === 0) continue
      const score = matched + (part.source.kind === 'person' ? PERSON_BONUS : 0)
      candidates.push({ document, group, score, place: [order === 'newest' ? 0 : score, time, id.slice(-PLACE_ID_LENGTH)] })
    }
  const remaining = candidates
    .filter(({ place }) => !after || compare(after, place) < 0)
    .sort((a, b) => compare(a.place, b.place))

  const hits: { hit: Hit; place: Place }[] = []
  let rejected = 0
  let last = after
  for (const { document, group, score, place } of remaining) {
    if (hits.length === limit || rejected === MAX_REJECTED) break
    last = place
    const { part, id, time } = document
    const text = await part.text(account, document)
    if (text === undefined && group.get(id) === document) group.delete(id)
    const matches =
      text !== undefined &&
      query.required.every((clause) => matchesText(text, clause)) &&
      !query.excluded.some((clause) => matchesText(text, clause))
    const social = matches && (await part.source.view(account, id))
    if (!social) {
      rejected++
      continue
    }
    const { text: excerpt, marks } = snippet(text, query)
    const hit = { conversation: null, kind: part.source.kind, social, role: null, time: time || null, score }
    hits.push({ hit: { ...hit, snippet: { text: excerpt, marks } }, place })
  }
  return { hits, last, more: hits.length + rejected < remaining.length, total: candidates.length - rejected, indexing }
}
