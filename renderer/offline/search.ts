/** Offline search of titles, messages and notes. */

import type { z } from 'zod'
import type { search } from '../../node-core/contract/api/library/search.ts'
import { lastMessageOf } from '../../node-core/contract/library/last-message.ts'
import type { Output } from '../../node-core/contract/method.ts'
import type { Query } from '../../node-core/text/search/query.ts'
import { type Head, type Note, type OfflineCache, standaloneKey } from './cache.ts'
import { findMatches, isExcluded, type Mark, matchesIn, queryOf, scoreOf, snippetOf } from './find.ts'
import { cursorFor, matchesFilters, offsetIn } from './listing.ts'
import { createSearchedTexts, type SearchedConversation, type SearchedMessage } from './searched-texts.ts'

type Find = (typeof search)['search.find']
export type SearchInput = z.output<Find['input']>
export type Hit = Output<Find>['items'][number]

/** The search reads conversations from the newest, and stops at this many hits. */
const MAX_HITS = 500

/** A title, message or note. `place` says where the match at an offset is. */
interface Passage {
  readonly text: string
  readonly weight: number
  place(offset: number): Omit<NonNullable<Hit['also']>[number], 'snippet'> & Pick<Hit, 'time'>
}
interface Found {
  readonly passage: Passage
  readonly marks: readonly Mark[]
}
/** Only the hits of the wanted page get their snippets. */
interface Ranked extends Pick<Hit, 'score' | 'time'> {
  hit(): Hit
}

const titlePassage = (head: Head): Passage => ({
  text: head.title ?? '',
  weight: 2,
  place: () => ({ kind: 'title', role: null, time: lastMessageOf(head) }),
})

const messagePassage = ({ message, role, time, text, units }: SearchedMessage): Passage => ({
  text,
  weight: 1,
  place(offset) {
    const unit = units.findLast(({ start }) => start <= offset)
    return { kind: 'message', role, time: time ?? null, message, ...(unit && { unit: unit.id }) }
  },
})

function notePassage({ id, target, text, updated }: Note): Passage {
  const unit = target?.split('-').length === 3 ? (target as NonNullable<Hit['unit']>) : undefined
  return { text, weight: 1, place: () => ({ kind: 'note', note: id, ...(unit && { unit }), role: null, time: updated }) }
}

const scoreOfFound = ({ passage, marks }: Found): number => scoreOf(passage.text, marks) * passage.weight
const placeOf = ({ passage, marks }: Found) => passage.place(marks[0]?.[0] ?? 0)
const viewOf = (found: Found, query: Query) => ({ ...placeOf(found), snippet: snippetOf(found.passage.text, query) })

/** A hit for each passage that has all the words. */
function byPassage(passages: readonly Passage[], query: Query, conversation: Hit['conversation']): Ranked[] {
  return passages.flatMap((passage) => {
    const marks = findMatches(passage.text, query)
    if (!marks) return []
    const found = { passage, marks }
    const score = scoreOfFound(found)
    return { score, time: placeOf(found).time, hit: () => ({ conversation, ...viewOf(found, query), score }) }
  })
}

/**
 * One hit if the passages together have all the words. The hit shows the best passage, a matching title, and further passages for
 * any words that are still missing.
 */
function byConversation(passages: readonly Passage[], query: Query, conversation: Hit['conversation']): Ranked[] {
  const all = passages.map((passage) => ({ passage, ...matchesIn(passage.text, query) })).filter(({ marks }) => marks.length > 0)
  all.sort((a, b) => b.clauses.size - a.clauses.size || scoreOfFound(b) - scoreOfFound(a))
  const [titles, others] = [
    all.filter((one) => placeOf(one).kind === 'title'),
    all.filter((one) => placeOf(one).kind !== 'title'),
  ]
  const shown = [...others.slice(0, 1), ...titles]
  const covered = () => new Set(shown.flatMap(({ clauses }) => [...clauses]))
  for (const one of others)
    if (covered().size < query.required.length && [...one.clauses].some((at) => !covered().has(at))) shown.push(one)
  const [best, ...also] = shown
  if (!best || covered().size < query.required.length || passages.some(({ text }) => isExcluded(text, query))) return []
  // Words that stand together count for more than words that are spread over the conversation.
  const score =
    ((all[0]?.clauses.size ?? 0) / query.required.length) ** 2 * shown.reduce((sum, one) => sum + scoreOfFound(one), 0)
  const hit = (): Hit => ({
    conversation,
    ...viewOf(best, query),
    also: also.map((one) => viewOf(one, query)),
    passages: others.length,
    score,
  })
  return [{ score, time: placeOf(best).time, hit }]
}

const hasTags = (head: Head, { tags = [] }: Query): boolean =>
  tags.every(({ names, excluded }) => matchesFilters(head, { tag: names }) !== excluded)

async function hitsIn({ head, textsWith }: SearchedConversation, query: Query, input: SearchInput): Promise<Ranked[]> {
  const { kind, role, perConversation } = input
  const wants = (one: 'message' | 'title' | 'note') =>
    (!query.inTitle || one === 'title') && (kind ? kind.includes(one) : !role || one === 'message')
  const conversation = { id: head.id, title: head.title, source: head.source }
  if (query.required.length === 0) {
    const title = { passage: titlePassage(head), marks: [] }
    const isListed = query.tags?.some(({ excluded }) => !excluded)
    return isListed
      ? [{ score: 0, time: lastMessageOf(head), hit: () => ({ conversation, ...viewOf(title, query), score: 0 }) }]
      : []
  }
  const texts = wants('message') || wants('note') ? await textsWith(query.required) : { messages: [], notes: [] }
  if (!texts) return []
  const passages = [
    ...(wants('title') ? [titlePassage(head)] : []),
    ...(wants('message') ? texts.messages.filter((one) => !role || role.includes(one.role)).map(messagePassage) : []),
    ...(wants('note') ? texts.notes.map(notePassage) : []),
  ]
  return (perConversation ? byConversation : byPassage)(passages, query, conversation)
}

/** Returns a function that gives one page of hits, the best or the newest first. */
export function createOfflineSearch(held: OfflineCache, searchSocial: (input: SearchInput) => Promise<Hit[]>) {
  const conversations = createSearchedTexts(held)
  return async (input: SearchInput, signal?: AbortSignal): Promise<Output<Find>> => {
    const {
      q,
      prefix,
      nearest: _nearest,
      meaning: _meaning,
      perConversation: _grouped,
      in: scope = 'library',
      order,
      cursor,
      limit,
      kind,
      role,
      ...filters
    } = input
    const query = queryOf(q, prefix)
    const social = scope !== 'library' || input.chat || input.circle ? await searchSocial(input) : []
    const hits = social.map((hit): Ranked => ({ ...hit, hit: () => hit }))
    if ((scope === 'library' || scope === 'all') && !input.chat && !input.circle) {
      const all = (await conversations()).sort((a, b) => (lastMessageOf(b.head) ?? 0) - (lastMessageOf(a.head) ?? 0))
      for (const one of all) {
        signal?.throwIfAborted()
        if (hits.length >= MAX_HITS) break
        const isWanted = input.conversation ? one.head.id === input.conversation : matchesFilters(one.head, input)
        if (isWanted && hasTags(one.head, query)) hits.push(...(await hitsIn(one, query, input)))
      }
      // Standalone notes cannot match conversation filters.
      const isFiltered =
        Object.values(filters).some((value) => value !== undefined) || query.tags?.some(({ excluded }) => !excluded)
      if (!isFiltered && !query.inTitle && (kind ? kind.includes('note') : !role))
        hits.push(...byPassage(((await held.part(standaloneKey, 'notes')) ?? []).map(notePassage), query, null))
    }
    const newest = (a: Ranked, b: Ranked) => (b.time ?? 0) - (a.time ?? 0)
    hits.sort(order === 'newest' ? newest : (a, b) => b.score - a.score || newest(a, b))
    const from = offsetIn(cursor)
    return {
      items: hits.slice(from, from + limit).map(({ hit }) => hit()),
      next: from + limit < hits.length ? cursorFor(from + limit) : null,
      total: hits.length,
    }
  }
}
