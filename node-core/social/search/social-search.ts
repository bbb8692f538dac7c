/** Extends `search.find` beyond the library, and merges the results. */

import { z } from 'zod'
import type { ContextWith, Feature } from '../../base/feature.ts'
import { closedCopies } from '../../base/sources/index.ts'
import type { SearchScope, search } from '../../contract/api/library/search.ts'
import type { related } from '../../contract/api/social/related.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Cursor } from '../../contract/ids.ts'
import { Encoded, type Handler, type Input, lacks } from '../../contract/method.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'
import { cachedRemoval } from '../../library/search/index.ts'
import { splitWorkQuery } from '../../text/tools/work.ts'
import { findByWords } from './find.ts'
import { findPosts, type Posts } from './find-posts.ts'
import { after, type Find, hitsOf, merge, noHits } from './pages.ts'
import { createPostIndex } from './post-index.ts'
import { createPostTexts } from './post-texts.ts'
import { readPostsAhead, type WorkAhead } from './read-ahead.ts'
import { type RelatedInLibrary, relatedHandler } from './related.ts'
import type { SearchSource } from './source.ts'
import { createWordIndex } from './word-index.ts'

const kindsOf: Record<Exclude<SearchScope, 'library'>, readonly SearchSource['kind'][]> = {
  posts: [],
  messages: ['chat'],
  people: ['person'],
  social: ['chat', 'person'],
  all: ['chat', 'person'],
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
  'chat',
  'circle',
  'reusable',
  'private',
  'perConversation',
  'withoutSecrets',
])
export const hasLibraryFilter = (input: Input<Find>): boolean =>
  /(^|\s)(tag:\S|in:title\b)/i.test(input.q) ||
  Object.entries(input).some(([field, value]) => value !== undefined && !commonFields.has(field)) ||
  input.private === true

/** `library` is null once the library has no more hits. */
const position = z.object({
  library: z.string().nullish(),
  libraryTotal: z.number().optional(),
  posts: z.int().min(0).optional(),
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

export function createSocialSearch(
  context: ContextWith<'accounts' | 'clock' | 'onCommit' | 'records' | 'scheduler' | 'storage'>,
  {
    sources,
    ofPosts,
    searchLibrary,
    relatedInLibrary,
    workAhead,
  }: {
    sources: readonly SearchSource[]
    ofPosts: Parameters<typeof createPostIndex>[1]
    searchLibrary: Handler<Find>
    relatedInLibrary: RelatedInLibrary
    workAhead: WorkAhead
  },
): Feature<typeof search & typeof related> & { posts: Posts } {
  const words = { index: createWordIndex(context, sources), remove: cachedRemoval() }
  const posts = { index: createPostIndex(context, ofPosts), texts: createPostTexts(context) }

  const closedIn = async (call: ScopedCall): Promise<Set<string>> =>
    new Set(
      (await Promise.all(sources.map(({ collection }) => closedCopies(context, call, collection)))).flatMap((keys) => [...keys]),
    )

  const find: Handler<Find> = async (given, call) => {
    const { in: scope = given.circle ? 'posts' : given.chat ? 'messages' : 'library', ...input } = given
    if (scope === 'messages' && lacks(call, 'messages')) throw new VivimError('forbidden', 'This needs the “messages” scope.')
    if (input.chat && scope !== 'messages') throw new VivimError('bad-request', 'Only messages can be searched by chat.')
    if ((input.circle && scope !== 'posts') || (input.reusable && !input.circle))
      throw new VivimError('bad-request', 'Only posts can be searched by circle, and `reusable` needs a circle.')
    if (scope === 'library' || (scope === 'all' && hasLibraryFilter(input))) return await searchLibrary(input, call)
    if (hasLibraryFilter(input)) throw new VivimError('bad-request', 'Only dates can filter posts, messages and people.')
    const start = parseCursor(input.cursor)
    // Beside the library, posts with only some of the words would crowd out its exact hits.
    const asked = { ...input, nearest: input.nearest && scope !== 'all' }
    const hasWords = scope !== 'posts' && splitWorkQuery(input.q).conditions.length === 0
    const hasPosts = scope !== 'messages' && scope !== 'people'
    const kinds = kindsOf[scope].filter((kind) => kind !== 'chat' || !lacks(call, 'messages'))
    const [byWords, inPosts] = await Promise.all([
      hasWords ? findByWords(words, call.account, kinds, { ...asked, closed: await closedIn(call) }, start.social) : noHits,
      hasPosts ? posts.index.repairing(call.account, () => findPosts(posts, call, asked, start.posts)) : noHits,
    ])
    const exactTotal = (byWords.nearest ? 0 : byWords.total) + (inPosts.nearest ? 0 : inPosts.total)
    const socialTotal = exactTotal || byWords.total + inPosts.total
    async function libraryPage(limit: number) {
      if (scope !== 'all' || start.library === null) return { items: [], next: null, total: start.libraryTotal ?? 0 }
      const cursor = start.library as Cursor | undefined
      const page = await searchLibrary({ ...input, cursor, limit }, call)
      if (page instanceof Encoded) throw new TypeError('expected a plain page')
      return page.nearest && socialTotal > 0 ? { items: page.items, next: page.next, total: 0 } : page
    }
    const library = await libraryPage(input.limit)
    const items = merge(library.items, merge(hitsOf(byWords), hitsOf(inPosts), input), input)
    const libraryCount = items.filter((hit) => !hit.social).length
    const [afterWords, afterPosts] = [after(byWords, start.social, items), after(inPosts, start.posts, items)]
    const next: Position = {
      // A library cursor exists only at the end of a page, so a page that was cut is requested again.
      library:
        libraryCount === library.items.length
          ? library.next
          : libraryCount === 0
            ? start.library
            : (await libraryPage(libraryCount)).next,
      libraryTotal: library.total,
      social: afterWords.last,
      posts: afterPosts.last,
    }
    const more = next.library !== null || afterWords.more || afterPosts.more
    return {
      items,
      next: more ? (Buffer.from(JSON.stringify(next)).toString('base64url') as Cursor) : null,
      total: library.total + socialTotal,
      ...('nearest' in library && { nearest: library.nearest }),
      ...(exactTotal === 0 && socialTotal > 0 && { nearest: true as const }),
      ...((byWords.indexing || inPosts.indexing) && { indexing: true as const }),
    }
  }

  return {
    handlers: { 'search.find': find, 'related.list': relatedHandler(posts, relatedInLibrary) },
    tasks: [words.index.hooks, posts.index.hooks, readPostsAhead(context, posts, workAhead)],
    posts,
  }
}
