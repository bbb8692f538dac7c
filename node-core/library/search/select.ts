/** Finds every conversation that has a query's words. Unlike a search, it takes no typo, no start of a word and no near match. */
import { documentRoles } from '../../ports/documents.ts'
import type { MatchFilter } from '../../ports/search-results.ts'
import { parseQuery } from '../../text/search/query.ts'
import { documentFilter, type FindDeps, type FindInput } from './find.ts'
import { conversationFilter, tagHits, withDerivedTitles } from './tags.ts'
import { languageOf } from './text/languages.ts'

export type SelectInput = Pick<FindInput, 'q' | 'kind' | 'role' | 'model'> & MatchFilter & { withoutTags?: boolean }
/** `account` and the results are local ids. */
export type Select = (account: number, input: SelectInput, signal: AbortSignal) => Promise<number[]>

export function createSelect({ indexOf, texts }: Pick<FindDeps, 'indexOf' | 'texts'>): Select {
  return async (account, input, signal) => {
    const { q, withoutTags, kind: _kind, role: _role, from: _from, to: _to, ...filters } = input
    const index = indexOf(account)
    const typed = parseQuery(q, { forms: true })
    const query = await index.withStemForms(typed, languageOf(typed, await index.language()))
    const conversation = await conversationFilter(texts, account, filters, typed, undefined)
    const options = { ...documentFilter(input, typed), conversation, limit: 0 }
    const stored = { query, options, tagged: withoutTags ? [] : await tagHits(texts, account, query, options) }
    const isByTitle = options.roles?.size === 1 && options.roles.has(documentRoles.title)
    const asked = isByTitle ? await withDerivedTitles(texts, account, stored) : stored
    const found = await index.having(query, asked.options, signal)
    return [...new Set([...asked.tagged.map((hit) => hit.conversation), ...found])]
  }
}
