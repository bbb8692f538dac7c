/** Chooses the conversations that follow the exact hits: they have some of the words, or all of them in different messages. */
import { NEAREST_AFTER_EXACT } from '../../contract/api/library/search.ts'
import type { Hit, SearchIndex, SearchOptions } from './matching/search.ts'
import type { Query } from './text/query.ts'

/** A search with more exact hits than this gets no nearest matches. */
export const MAX_EXACT_HITS = 500
/** A conversation's other messages can outrank the best message of the next conversation. */
const HITS_READ = 10 * NEAREST_AFTER_EXACT

/** A note that stands on its own has conversation 0. */
const groupOf = ({ conversation, ordinal }: Hit): number => conversation || -1 - ordinal

/** The best hit of each of the nearest conversations, apart from those in `exact`. */
export async function nearestConversations(
  index: SearchIndex,
  question: Query,
  options: SearchOptions,
  exact: readonly Hit[],
  signal: AbortSignal,
): Promise<Hit[]> {
  const seen = new Set(exact.map(groupOf))
  const conversation = (id: number): boolean => !seen.has(id) && (options.conversation?.(id) ?? true)
  const { hits } = await index.search(
    question,
    { ...options, conversation, nearest: true, order: 'best', after: undefined, limit: HITS_READ },
    signal,
  )
  return hits.filter((hit) => !seen.has(groupOf(hit)) && seen.add(groupOf(hit))).slice(0, NEAREST_AFTER_EXACT)
}
