/** Ranks posts and replies as conversations are ranked, on the search thread. The caller holds their texts. */

import { type Clause, parseQuery } from '../../../text/search/query.ts'
import { type List, listConversations } from '../lists.ts'
import type { SearchIndex, SearchOptions } from '../matching/search.ts'
import type { ReadTexts } from '../matching/secrets.ts'
import { languageOf } from '../text/languages.ts'
import { questionOf, withSequence } from '../text/question.ts'

export interface PostQuery extends Pick<SearchOptions, 'limit' | 'order' | 'roles'> {
  q: string
  prefix: boolean
  nearest: boolean
  /** The numbers of the posts and replies to search. The words of the others have no effect. */
  within: Uint32Array
}

const literal = ({ forms: _, ...clause }: Clause): Clause => (clause.kind === 'word' ? { ...clause, typos: 0 } : clause)

/** With `read`, words inside credentials match nothing. */
export async function rankPosts(
  index: SearchIndex,
  { q, prefix, nearest, within, ...rest }: PostQuery,
  read: ReadTexts | undefined,
  signal: AbortSignal,
): Promise<List> {
  const wanted = new Set(within)
  const options: SearchOptions = { ...rest, read, isConfined: true, conversation: (number) => wanted.has(number) }
  const { required, excluded } = parseQuery(q, { lastIsPrefix: prefix, forms: true })
  // An exclusion rules out the whole post, whichever passage has the word.
  for (const clause of required.length > 0 ? excluded : []) {
    const { hits } = await index.search({ required: [literal(clause)], excluded: [] }, { ...options, limit: Infinity }, signal)
    for (const { conversation } of hits) wanted.delete(conversation)
  }
  const typed = { required, excluded: [] }
  const language = languageOf(typed, await index.language())
  const question = questionOf(typed, language)
  const query = await index.withStemForms(question ?? typed, language)
  return await listConversations({
    index,
    options,
    nearest,
    signal,
    query,
    tagged: [],
    question: async () => question && withSequence(query, q, language),
  })
}
