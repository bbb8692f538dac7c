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
import type { SearchIndex, SearchOptions } from './matching/search.ts'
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
      ...(cursor ? { after: parseCursor(cursor) } : {}),
    }
    const tagged = await tagHits(texts, account, query, options)
    const exact = await index.search(query, options, signal)
    const question = nearest && exact.estimatedTotal + tagged.length === 0 ? questionOf(typed, language) : undefined
    const fallback = question && (await index.withStemForms(question, language))
    const result = fallback ? await index.search(fallback, { ...options, nearest: true }, signal) : exact
    const ranked = [...tagged.filter((hit) => !options.after || byRank(options.after, hit) < 0), ...result.hits].sort(byRank)
    const hits = ranked.slice(0, limit)
    const items: ReturnType<typeof hitView>[] = []
    for (let first = 0; first < hits.length; first += HITS_PER_BATCH) {
      if (first > 0) await setImmediate(undefined, { signal })
      const batch = hits.slice(first, first + HITS_PER_BATCH)
      const documents = await texts.documents(account, batch)
      for (const [at, { score }] of batch.entries()) {
        const document = documents[at]
        if (document) items.push(hitView(document, fallback ?? query, score))
      }
    }
    const last = hits.at(-1)
    return {
      items,
      next: (result.more || ranked.length > limit) && last ? cursorOf(last) : null,
      total: result.estimatedTotal + tagged.length,
      ...(fallback && result.estimatedTotal > 0 && { nearest: true as const }),
    }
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
  }
}

/** The snippet line with the first highlight, used to locate the matching unit. */
function excerptOf({ text, marks }: Snippet): string {
  const [from, to] = marks[0] ?? [0, 0]
  const start = text.lastIndexOf('\n', from) + 1
  const end = text.indexOf('\n', to)
  return text.slice(start, end === -1 ? text.length : end).replace(/^…|…$/g, '')
}

const cursorOf = ({ score, conversation, ordinal }: SearchAfter): Cursor =>
  Buffer.from(JSON.stringify([score, conversation, ordinal])).toString('base64url') as Cursor
function parseCursor(cursor: Cursor): SearchAfter {
  try {
    const [score, conversation, ordinal]: unknown[] = JSON.parse(Buffer.from(cursor, 'base64url').toString())
    if (typeof score === 'number' && typeof conversation === 'number' && typeof ordinal === 'number')
      return { score, conversation, ordinal }
  } catch {
    // Reported below.
  }
  throw new VivimError('bad-request', 'cursor: not valid for this list.')
}
