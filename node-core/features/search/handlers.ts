/** Handler for `contract/api/search.ts`. */
import type { search } from '../../contract/api/search.ts'
import { roles } from '../../contract/content.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Cursor, Did } from '../../contract/ids.ts'
import type { Handlers, Input as InputOf } from '../../contract/method.ts'
import { documentRoles } from '../../ports/documents.ts'
import type { MatchedDocument, MatchSource } from '../../ports/search-results.ts'
import { parseQuery, type Query } from './query.ts'
import type { SearchAfter } from './score.ts'
import type { SearchIndex } from './search.ts'
import { type Snippet, snippet } from './snippet.ts'

export interface SearchHandlerDeps {
  indexOf(account: number): SearchIndex
  texts: MatchSource
  accountOf(did: Did): { id: number }
}

type Input = InputOf<(typeof search)['search.find']>

/** Characters of a message scanned for a snippet. */
const SNIPPET_FROM = 200_000

export function searchHandlers({ indexOf, texts, accountOf }: SearchHandlerDeps): Handlers<typeof search> {
  return {
    async 'search.find'({ q, prefix, kind, role, model, from, to, order, cursor, limit, ...others }, { account: did, signal }) {
      const { id: account } = accountOf(did)
      const wanted = wantedRoles(kind, role)
      const query = parseQuery(q, { lastIsPrefix: prefix })
      const result = await indexOf(account).search(
        query,
        {
          limit,
          order: order === 'newest' ? 'newest' : 'best',
          conversation: await texts.allowed(account, { ...others, model }),
          ...(wanted ? { roles: wanted } : {}),
          ...(model ? { models: new Set(model) } : {}),
          ...(from !== undefined ? { from: Math.ceil(from / 1000) } : {}),
          ...(to !== undefined ? { to: Math.ceil(to / 1000) } : {}),
          ...(cursor ? { after: parseCursor(cursor) } : {}),
        },
        signal,
      )
      const found = await Promise.all(result.hits.map(async (hit) => ({ hit, document: await texts.document(account, hit) })))
      const last = result.hits.at(-1)
      return {
        items: found.flatMap(({ hit, document }) => (document ? [hitView(document, query, hit.score)] : [])),
        next: result.more && last ? cursorOf(last) : null,
        total: result.estimatedTotal,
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
