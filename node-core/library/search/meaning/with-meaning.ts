/** Adds matches by meaning to the first page of a search. Whatever fails in that leaves the hits by words. */
import { hash } from 'node:crypto'
import { z } from 'zod'
import type { MeaningStatus } from '../../../contract/api/library/search.ts'
import { isVivimError, throwIfCancelled } from '../../../contract/errors.ts'
import type { Cursor } from '../../../contract/ids.ts'
import { decoded } from '../../../contract/method.ts'
import { invalidCursor } from '../cursor.ts'
import { MAX_CLOSE } from './closeness.ts'
import { fuse, keptOf, subjectOf } from './fuse.ts'
import { statusOfFailure } from './indexer.ts'
import type { Asked, Call, Find, Hit, Page } from './source.ts'

interface MeaningDeps {
  /** Errors: those of the model. */
  close(call: Call, text: string, input: Asked): Promise<Hit[]>
  status(call: Call, input: Asked): Promise<MeaningStatus>
}

const tags = /(?<=^|\s)-?tag:(?:["“„«][^"“”„«»]*["”“»]?|\S+)/gi
/** A phrase, an exclusion, a prefix, `OR`, `in:title`, `file:` or `commit:`. */
const operator = /["“”„«»]|(?:^|\s)(?:-[^\s-]|OR\s|in:title\b|(?:file|commit):\S)|\*(?:\s|$)/
/** A vector stands for a whole conversation or post, and has no date order. */
const isPrecise = ({ kind, role, conversation, order, in: scope }: Asked): boolean =>
  Boolean(kind ?? role ?? conversation) || order === 'newest' || scope === 'messages' || scope === 'people'

/** Undefined for a search that asks for exact words or places. */
function gistOf(input: Asked): string | undefined {
  const text = input.q.replace(tags, '').replace(/\s+/g, ' ').trim()
  return isPrecise(input) || operator.test(text) || !/\p{L}/u.test(text) ? undefined : text
}

/** A cursor after a first page with matches by meaning. */
const position = z.object({
  /** The size of that page, and the indexes of the hits by words that it had no room for. */
  size: z.int().min(1).max(200),
  left: z.array(z.int().min(0)).max(MAX_CLOSE),
  /** Where the hits by words continue. */
  after: z.string().nullable(),
  /** The keys of the matches by meaning, which are not listed again. */
  shown: z.array(z.string()).max(MAX_CLOSE),
})
type Position = z.output<typeof position>
const MARK = 'meaning-'
const keyOf = (hit: Hit): string => hash('sha256', subjectOf(hit) ?? '', 'base64url').slice(0, 8)

function cursorOf(at: Position): Cursor | null {
  if (at.left.length === 0 && (at.shown.length === 0 || !at.after)) return at.after as Cursor | null
  return `${MARK}${Buffer.from(JSON.stringify(at)).toString('base64url')}` as Cursor
}

function positionOf(cursor: Cursor): Position {
  try {
    return position.parse(JSON.parse(Buffer.from(cursor.slice(MARK.length), 'base64url').toString()))
  } catch {
    throw invalidCursor()
  }
}

type Words = (paging: Partial<Pick<Asked, 'cursor' | 'limit' | 'meaning'>>) => Promise<Page>

async function laterPage(words: Words, limit: number, at: Position): Promise<Page> {
  if (at.left.length > 0 || !at.after) {
    const first = await words({ cursor: undefined, limit: at.size })
    const items = at.left.slice(0, limit).flatMap((index) => first.items[index] ?? [])
    return { ...first, items, next: cursorOf({ ...at, left: at.left.slice(limit) }) }
  }
  const page = await words({ cursor: at.after as Cursor })
  const items = page.items.filter((hit) => !(hit.nearest && at.shown.includes(keyOf(hit))))
  return { ...page, items, next: cursorOf({ ...at, after: page.next }) }
}

export function withMeaning({ close, status }: MeaningDeps): (byWords: Find, input: Asked, call: Call) => Promise<Page> {
  return async (byWords, input, call) => {
    const { cursor, limit } = input
    const words: Words = async (paging) => decoded(await byWords({ ...input, ...paging }, call))
    if (cursor?.startsWith(MARK)) return await laterPage(words, limit, positionOf(cursor))
    const gist = gistOf(input)
    if (cursor || !gist) return await words({})
    // The model works beside the search by words, and is awaited only if that leaves room.
    const finding = close(call, gist, input)
    finding.catch(() => {})
    const [page, known] = await Promise.all([words({ meaning: true }), status(call, input)])
    let meaning = known
    let found: Hit[] = []
    try {
      if (keptOf(page.items).length < limit) found = await finding
    } catch (error) {
      throwIfCancelled(call.signal)
      if (!isVivimError(error)) throw error
      meaning = statusOfFailure(error)
    }
    const { items, left } = fuse(page.items, found.toSorted((a, b) => b.score - a.score).slice(0, MAX_CLOSE), limit)
    const shown = items.filter((hit) => hit.meaning).map(keyOf)
    const indexing = (meaning.state === 'indexing' || meaning.state === 'paused') && { indexing: true as const }
    return { ...page, items, next: cursorOf({ size: limit, left, after: page.next, shown }), meaning, ...indexing }
  }
}
