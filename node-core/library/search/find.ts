/** Answers `search.find` for the library. */
import { setImmediate } from 'node:timers/promises'
import type { search } from '../../contract/api/library/search.ts'
import { roles } from '../../contract/content.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Cursor } from '../../contract/ids.ts'
import type { Input, Output } from '../../contract/method.ts'
import { documentRoles } from '../../ports/documents.ts'
import type { MatchedDocument, MatchSource } from '../../ports/search-results.ts'
import { byRank, type SearchAfter } from './matching/score.ts'
import type { Hit, SearchIndex, SearchOptions } from './matching/search.ts'
import { MAX_EXACT_HITS, nearestConversations } from './nearest.ts'
import { conversationFilter, tagHits } from './tags.ts'
import { languageOf } from './text/languages.ts'
import { parseQuery, type Query } from './text/query.ts'
import { questionOf } from './text/question.ts'
import { type Snippet, snippet } from './text/snippet.ts'

export interface FindDeps {
  indexOf(account: number): SearchIndex
  texts: MatchSource
}

export type FindInput = Input<(typeof search)['search.find']>
export type FindOutput = Output<(typeof search)['search.find']>
/** `account` is the local id. */
export type Find = (account: number, input: FindInput, signal: AbortSignal) => Promise<FindOutput>

/** Characters of a message scanned for a snippet. */
const SNIPPET_FROM = 200_000
/** Hits to load together. Other searches run between batches. */
const HITS_PER_BATCH = 25

export function createFind({ indexOf, texts }: FindDeps): Find {
  async function viewsOf(account: number, hits: readonly Hit[], query: Query, signal: AbortSignal): Promise<FindOutput['items']> {
    const items: FindOutput['items'] = []
    for (let first = 0; first < hits.length; first += HITS_PER_BATCH) {
      if (first > 0) await setImmediate(undefined, { signal })
      const batch = hits.slice(first, first + HITS_PER_BATCH)
      const documents = await texts.documents(account, batch)
      for (const [at, { score }] of batch.entries()) {
        const document = documents[at]
        if (document) items.push(hitView(document, query, score))
      }
    }
    return items
  }

  return async (account, { q, prefix, nearest, kind, role, model, from, to, order, cursor, limit, ...others }, signal) => {
    const wanted = wantedRoles(kind, role)
    const index = indexOf(account)
    const typed = parseQuery(q, { lastIsPrefix: prefix, forms: true })
    const language = languageOf(typed, await index.language())
    const query = await index.withStemForms(typed, language)
    const options: SearchOptions = {
      limit,
      order: order === 'newest' ? 'newest' : 'best',
      conversation: await conversationFilter(texts, account, { ...others, model }, query),
      ...(wanted ? { roles: wanted } : {}),
      ...(model ? { models: new Set(model) } : {}),
      ...(from !== undefined ? { from: Math.ceil(from / 1000) } : {}),
      ...(to !== undefined ? { to: Math.ceil(to / 1000) } : {}),
    }
    const position = cursor && parseCursor(cursor)
    const after = typeof position === 'object' ? position : undefined
    const tagged = await tagHits(texts, account, query, options)
    const exact = await index.search(query, { ...options, after }, signal)
    const total = exact.estimatedTotal + tagged.length
    const ranked = [...tagged.filter((hit) => !after || byRank(after, hit) < 0), ...exact.hits].sort(byRank)
    const hits = typeof position === 'number' ? [] : ranked.slice(0, limit)
    const items = await viewsOf(account, hits, query, signal)
    const last = hits.at(-1)
    if (last && (exact.more || ranked.length > limit)) return { items, next: cursorOf(last), total }

    const asked = nearest && total <= MAX_EXACT_HITS && questionOf(typed, language)
    if (!asked) return { items, next: null, total }
    const question = await index.withStemForms(asked, language)
    const nearestViews = async (found: readonly Hit[]): Promise<FindOutput['items']> =>
      (await viewsOf(account, found, await index.withoutUnusedTypos(question), signal)).map((view) => ({
        ...view,
        nearest: true,
      }))
    if (total === 0) {
      const loose = await index.search(question, { ...options, after, nearest: true }, signal)
      const end = loose.more && loose.hits.at(-1)
      const page = { items: await nearestViews(loose.hits), next: end ? cursorOf(end) : null, total: loose.estimatedTotal }
      return page.total > 0 ? { ...page, nearest: true } : page
    }
    const everyExact = cursor ? await index.search(query, { ...options, limit: MAX_EXACT_HITS }, signal) : exact
    const following = await nearestConversations(index, question, options, [...tagged, ...everyExact.hits], signal)
    const start = typeof position === 'number' ? position : 0
    const end = start + limit - hits.length
    items.push(...(await nearestViews(following.slice(start, end))))
    return { items, next: end < following.length ? encodeCursor([end]) : null, total }
  }
}

/** Maps kind and role filters to index role numbers. Undefined if neither is set. */
function wantedRoles(kinds: FindInput['kind'], ofMessages: FindInput['role']): ReadonlySet<number> | undefined {
  if (!kinds && !ofMessages) return undefined
  const wanted = new Set<number>()
  for (const kind of kinds ?? ['message'])
    if (kind === 'message') for (const one of ofMessages ?? roles) wanted.add(roles.indexOf(one))
    else wanted.add(documentRoles[kind])
  if (wanted.has(roles.indexOf('assistant'))) wanted.add(documentRoles.toolUse).add(documentRoles.mostlyToolUse)
  return wanted
}

function hitView(document: MatchedDocument, query: Query, score: number) {
  const { conversation, kind, message, note, role, time, text } = document
  const piece = snippet(text.slice(0, SNIPPET_FROM), query)
  const unit = document.unitWith(excerptOf(piece))
  return {
    conversation,
    kind,
    ...(message ? { message } : {}),
    ...(unit ? { unit } : {}),
    ...(note ? { note } : {}),
    role,
    time,
    snippet: { text: piece.text, marks: piece.marks.map(([from, to]): [number, number] => [from, to]) },
    score,
    ...(piece.corrected && { corrected: piece.corrected }),
  }
}

/** The snippet line with the first highlight, used to locate the matching unit. */
function excerptOf({ text, marks }: Snippet): string {
  const [from, to] = marks[0] ?? [0, 0]
  const start = text.lastIndexOf('\n', from) + 1
  const end = text.indexOf('\n', to)
  return text.slice(start, end === -1 ? text.length : end).replace(/^…|…$/g, '')
}

const encodeCursor = (numbers: readonly number[]): Cursor => Buffer.from(JSON.stringify(numbers)).toString('base64url') as Cursor
const cursorOf = ({ score, conversation, ordinal }: SearchAfter): Cursor => encodeCursor([score, conversation, ordinal])
/** The last hit of the previous page. Past the exact hits, it is the number of nearest conversations that were listed. */
function parseCursor(cursor: Cursor): SearchAfter | number {
  try {
    const [score, conversation, ordinal]: unknown[] = JSON.parse(Buffer.from(cursor, 'base64url').toString())
    if (typeof score === 'number' && Number.isInteger(score) && score >= 0 && conversation === undefined) return score
    if (typeof score === 'number' && typeof conversation === 'number' && typeof ordinal === 'number')
      return { score, conversation, ordinal }
  } catch {
    // Reported below.
  }
  throw new VivimError('bad-request', 'cursor: not valid for this list.')
}
