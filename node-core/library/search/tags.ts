/** Searches tags and derived titles. They can change and are few, so they are matched in memory instead of being indexed. */
import { isOpen, type Visible } from '../../contract/scope.ts'
import { documentRoles } from '../../ports/documents.ts'
import type { MatchFilter, MatchSource } from '../../ports/search-results.ts'
import { matchesText } from '../../text/search/occurrences.ts'
import type { Query } from '../../text/search/query.ts'
import type { Asked } from './lists.ts'
import type { Hit } from './matching/score.ts'
import type { SearchOptions } from './matching/search.ts'

/** Combines the scope, the request's filters and the query's `tag:` conditions. Undefined if every conversation passes. */
export async function conversationFilter(
  texts: MatchSource,
  account: number,
  filter: MatchFilter,
  { tags = [] }: Query,
  open: Visible['open'],
): Promise<SearchOptions['conversation']> {
  const allowed = await texts.allowed(account, filter)
  if (tags.length === 0 && !open) return allowed
  const tests = await Promise.all(tags.map(({ names }) => texts.allowed(account, { tag: names })))
  return (conversation) =>
    isOpen({ open }, conversation) &&
    (allowed?.(conversation) ?? true) &&
    tags.every(({ excluded }, at) => tests[at]?.(conversation) !== excluded)
}

/** One hit per conversation with a tag that has all the words or, without words, that passes the `tag:` conditions. */
export async function tagHits(texts: MatchSource, account: number, query: Query, options: SearchOptions): Promise<Hit[]> {
  const { required, tags } = query
  if (options.roles?.has(documentRoles.title) === false || (required.length === 0 && !tags?.some((tag) => !tag.excluded)))
    return []
  const tagged = await texts.tagged(account, (tag) => matches(tag, query))
  return hitsWithin(
    tagged.map((one) => ({ ...one, ordinal: 0, role: documentRoles.tags })),
    options,
  )
}

/** For a search of titles alone: matches each derived title in place of the stored one, which the index holds. */
export async function withDerivedTitles<T extends Pick<Asked, 'query' | 'options' | 'tagged'>>(
  texts: MatchSource,
  account: number,
  asked: T,
): Promise<T> {
  const { query, options, tagged } = asked
  const retitled = query.required.length > 0 ? await texts.retitled(account) : []
  if (retitled.length === 0) return asked
  const outdated = new Set(retitled.map(({ conversation }) => conversation))
  const listed = new Set(tagged.map(({ conversation }) => conversation))
  const found = retitled.flatMap(({ title, ...place }) =>
    !listed.has(place.conversation) && matches(title, query) ? { ...place, role: documentRoles.title } : [],
  )
  return {
    ...asked,
    tagged: [...tagged, ...hitsWithin(found, options)],
    options: { ...options, conversation: (id) => !outdated.has(id) && (options.conversation?.(id) ?? true) },
  }
}

const matches = (text: string, { required, excluded }: Query): boolean =>
  required.every((clause) => matchesText(text, clause)) && !excluded.some((clause) => matchesText(text, clause))

/** As a score, the time puts these hits before all text matches, and in their place when sorting by date. */
const hitsWithin = (
  found: Omit<Hit, 'score'>[],
  { conversation, from = 0, to = Number.POSITIVE_INFINITY }: SearchOptions,
): Hit[] =>
  found
    .filter((one) => one.time >= from && one.time < to && (conversation?.(one.conversation) ?? true))
    .map((one) => ({ ...one, score: Math.max(one.time, UNDATED_SCORE) }))

/** Above any text score and below any real time. */
const UNDATED_SCORE = 100_000
