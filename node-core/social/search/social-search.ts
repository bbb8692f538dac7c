/** Extends `search.find` beyond the library, and merges the two kinds of result. */

import { z } from 'zod'
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { SearchScope, search } from '../../contract/api/library/search.ts'
import type { related } from '../../contract/api/social/related.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Cursor } from '../../contract/ids.ts'
import { Encoded, type Handler, type Input } from '../../contract/method.ts'
import { closedPosts, type Scope } from '../../contract/scope.ts'
import { cachedRemoval } from '../../library/search/index.ts'
import { findSocial, type Hit } from './find.ts'
import { createIndexer, type Indexer } from './indexer.ts'
import { type RelatedInLibrary, relatedHandler } from './related.ts'
import type { SearchSource } from './source.ts'
import { withoutPosts } from './without-posts.ts'

type Find = (typeof search)['search.find']

const everything = ['post', 'reply', 'chat', 'person'] as const
const kindsOf: Record<Exclude<SearchScope, 'library'>, readonly SearchSource['kind'][]> = {
  posts: ['post', 'reply'],
  messages: ['chat'],
  people: ['person'],
  social: everything,
  all: everything,
}
const commonFields = new Set([
  'q',
  'in',
  'prefix',
  'nearest',
  'meaning',
  'from',
  'to',
  'order',
  'cursor',
  'limit',
  'circle',
  'reusable',
  'private',
  'perConversation',
  'withoutSecrets',
])
export const hasLibraryFilter = (input: Input<Find>): boolean =>
  /(^|\s)tag:\S/i.test(input.q) ||
  Object.entries(input).some(([field, value]) => value !== undefined && !commonFields.has(field)) ||
  input.private === true

/** `library` is null once the library has no more hits. */
const position = z.object({
  library: z.string().nullish(),
  libraryTotal: z.number().optional(),
  social: z.tuple([z.number(), z.number(), z.string()]).readonly().optional(),
})
type Position = z.output<typeof position>

function parseCursor(cursor: string | undefined): Position {
  try {
    return cursor ? position.parse(JSON.parse(Buffer.from(cursor, 'base64url').toString())) : {}
  } catch {
    throw new VivimError('bad-request', 'cursor: not valid for this list.')
  }
}

/** The two indexes' scores cannot be compared, so by rank their hits alternate. Nearest matches come last. */
function merge(library: readonly Hit[], social: readonly Hit[], { order, limit }: Input<Find>): Hit[] {
  const merged: Hit[] = []
  for (let [a, b] = [0, 0]; merged.length < limit; ) {
    const [first, second] = [library[a], social[b]]
    const fromLibrary =
      first && (!second || (!first.nearest && (order === 'newest' ? (first.time ?? 0) >= (second.time ?? 0) : a <= b)))
    const next = fromLibrary ? library[a++] : social[b++]
    if (!next) break
    merged.push(next)
  }
  return merged
}

export function createSocialSearch(
  context: ContextWith<'accounts' | 'onCommit' | 'scheduler' | 'storage'>,
  {
    sources,
    searchLibrary,
    relatedInLibrary,
  }: {
    sources: readonly SearchSource[]
    searchLibrary: Handler<Find>
    relatedInLibrary: RelatedInLibrary
  },
): Feature<typeof search & typeof related> & { indexer: Indexer } {
  const indexer = createIndexer(context, sources)
  const remove = cachedRemoval()

  const visibleTo = async (scope: Scope): Promise<Indexer> => withoutPosts(indexer, sources, await closedPosts(scope))

  const find: Handler<Find> = async (given, call) => {
    const { in: scope = given.circle ? 'posts' : 'library', ...input } = given
    if ((input.circle && scope !== 'posts') || (input.reusable && !input.circle))
      throw new VivimError('bad-request', 'Only posts can be searched by circle, and `reusable` needs a circle.')
    if (scope === 'library' || (scope === 'all' && hasLibraryFilter(input))) return await searchLibrary(input, call)
    if (hasLibraryFilter(input)) throw new VivimError('bad-request', 'Only dates can filter posts, messages and people.')
    const start = parseCursor(input.cursor)
    // Beside the library, posts with only some of the words would crowd out its exact hits.
    const nearest = input.nearest && scope !== 'all'
    const visible = await visibleTo(call.scope)
    const social = await findSocial(
      { indexer: visible, remove },
      call.account,
      kindsOf[scope],
      { ...input, nearest },
      start.social,
    )
    async function libraryPage(limit: number) {
      if (scope !== 'all' || start.library === null) return { items: [], next: null, total: start.libraryTotal ?? 0 }
      const cursor = start.library as Cursor | undefined
      const page = await searchLibrary({ ...input, cursor, limit }, call)
      if (page instanceof Encoded) throw new TypeError('expected a plain page')
      return page.nearest && social.total > 0 ? { items: page.items, next: page.next, total: 0 } : page
    }
    const library = await libraryPage(input.limit)
    const items = merge(
      library.items,
      social.hits.map(({ hit }) => hit),
      input,
    )
    const socialCount = items.filter((hit) => hit.social).length
    const libraryCount = items.length - socialCount
    const isWhole = socialCount === social.hits.length
    const next: Position = {
      // A library cursor exists only at the end of a page, so a page that was cut is requested again.
      library:
        libraryCount === library.items.length
          ? library.next
          : libraryCount === 0
            ? start.library
            : (await libraryPage(libraryCount)).next,
      libraryTotal: library.total,
      social: isWhole ? social.last : (social.hits[socialCount - 1]?.place ?? start.social),
    }
    const more = next.library !== null || social.more || !isWhole
    return {
      items,
      next: more ? (Buffer.from(JSON.stringify(next)).toString('base64url') as Cursor) : null,
      total: library.total + social.total,
      ...('nearest' in library && { nearest: library.nearest }),
      ...(social.nearest && social.total > 0 && { nearest: true as const }),
      ...(social.indexing && { indexing: true as const }),
    }
  }

  return {
    handlers: { 'search.find': find, 'related.list': relatedHandler(visibleTo, relatedInLibrary) },
    tasks: [indexer.hooks],
    indexer,
  }
}
