/** Searches tags. They change often and are few, so they are matched in memory instead of being indexed. */
import { documentRoles } from '../../ports/documents.ts'
import type { MatchFilter, MatchSource } from '../../ports/search-results.ts'
import type { Hit } from './matching/score.ts'
import type { SearchOptions } from './matching/search.ts'
import { matchesText } from './text/occurrences.ts'
import type { Query } from './text/query.ts'

/** Combines the request's filters with the query's `tag:` conditions. Undefined if every conversation passes. */
export async function conversationFilter(
  texts: MatchSource,
  account: number,
  filter: MatchFilter,
  { tags }: Query,
): Promise<SearchOptions['conversation']> {
  const allowed = await texts.allowed(account, filter)
  if (!tags) return allowed
  const tests = await Promise.all(tags.map(({ names }) => texts.allowed(account, { tag: names })))
  return (conversation) =>
    (allowed?.(conversation) ?? true) && tags.every(({ excluded }, at) => tests[at]?.(conversation) !== excluded)
}

/** One hit per conversation with a tag that has all the words or, without words, that passes the `tag:` conditions. */
export async function tagHits(
  texts: MatchSource,
  account: number,
  { required, excluded, tags }: Query,
  { roles, conversation, from = 0, to = Number.POSITIVE_INFINITY }: SearchOptions,
): Promise<Hit[]> {
  if (roles?.has(documentRoles.title) === false || (required.length === 0 && !tags?.some((tag) => !tag.excluded))) return []
  const tagged = await texts.tagged(
    account,
    (tag) => required.every((clause) => matchesText(tag, clause)) && !excluded.some((clause) => matchesText(tag, clause)),
  )
  // As a score, the time puts these hits before all text matches, and in their place when sorting by date.
  return tagged
    .filter((one) => one.time >= from && one.time < to && (conversation?.(one.conversation) ?? true))
    .map((one) => ({ ...one, ordinal: 0, role: documentRoles.tags, score: Math.max(one.time, UNDATED_SCORE) }))
}

/** Above any text score and below any real time. */
const UNDATED_SCORE = 100_000
