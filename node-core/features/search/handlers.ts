/** Handler for `contract/api/search.ts`. */
import { setImmediate } from 'node:timers/promises'
import type { search } from '../../contract/api/search.ts'
import { roles } from '../../contract/content.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Cursor, Did } from '../../contract/ids.ts'
import type { Handlers, Input as InputOf } from '../../contract/method.ts'
import { documentRoles } from '../../ports/documents.ts'
import type { MatchedDocument, MatchSource } from '../../ports/search-results.ts'
import { byRank, type SearchAfter } from './matching/score.ts'
import type { SearchIndex, SearchOptions } from './matching/search.ts'
import { conversationFilter, tagHits } from './tags.ts'
import { nearestQuery } from './text/nearest.ts'
import { parseQuery, type Query } from './text/query.ts'
import { type Snippet, snippet } from './text/snippet.ts'

export interface SearchHandlerDeps {
  indexOf(account: number): SearchIndex
  texts: MatchSource
  accountOf(did: Did): { id: number }
}

type Input = InputOf<(typeof search)['search.find']>

/** Characters of a message scanned for a snippet. */
const SNIPPET_FROM = 200_000
/** Characters of hits to process before yielding to the event loop. Loading a hit counts as `HIT_COST` more. */
const TEXT_PER_TURN = 150_000
const HIT_COST = 5000

export function searchHandlers({ indexOf, texts, accountOf }: SearchHandlerDeps): Handlers<typeof search> {
  return {
    async 'search.find'(
      { q, prefix, nearest, kind, role, model, from, to, order, cursor, limit, ...others },
      { account: did, signal },
    ) {
      const { id: account } = accountOf(did)
      const wanted = wantedRoles(kind, role)
      const query = parseQuery(q, { lastIsPrefix: prefix, forms: true })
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
      const index = indexOf(account)
      const tagged = await tagHits(texts, account, query, options)
      const exact = await index.search(query, options, signal)
      const fallback = nearest && exact.estimatedTotal + tagged.length === 0 ? nearestQuery(query) : undefined
      const result = fallback ? await index.search(fallback, { ...options, nearest: true }, signal) : exact
      const ranked = [...tagged.filter((hit) => !options.after || byRank(options.after, hit) < 0), ...result.hits].sort(byRank)
      const hits = ranked.slice(0, limit)
      const items: ReturnType<typeof hitView>[] = []
      let work = 0
      // One at a time, so that hits in the same conversation share its decrypted tree.
      for (const hit of hits) {
        const document = await texts.document(account, hit)
        if (document) items.push(hitView(document, fallback ?? query, hit.score))
        work += HIT_COST + (document?.text.length ?? 0)
        if (work > TEXT_PER_TURN) work = await setImmediate(0)
      }
      const last = hits.at(-1)
      return {
        items,
        next: (result.more || ranked.length > limit) && last ? cursorOf(last) : null,
        total: result.estimatedTotal + tagged.length,
        ...(fallback && result.estimatedTotal > 0 && { nearest: true as const }),
      }
    },
  }
}

/** Maps kind and role filters to index role numbers. Undefined if neither is set. */
function wantedRoles(kinds: Input['kind'], ofMessages: Input['role']): ReadonlySet<number> | undefined {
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
