import { useInfiniteQuery, useQueries } from '@tanstack/react-query'
import { useCallback } from 'react'
import type { z } from 'zod'
import { search, warmUpSearch } from '../../../node-core/contract/api/library/search.ts'
import type { ConversationId, Cursor } from '../../../node-core/contract/ids.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import { MAX_PASTED, shortenedQuery } from '../../../node-core/text/long-query.ts'
import { useClient } from '../../app/client-context.tsx'
import { useOffline } from '../../app/offline-context.tsx'
import { useRead } from '../api.ts'

const find = search['search.find']
type SearchPage = Output<typeof find>
export type Hit = SearchPage['items'][number]
/** Input for `search.find`, without paging. */
export type SearchInput = Omit<z.input<(typeof find)['input']>, 'cursor' | 'limit'>

/** Maximum query length. */
export const maxQueryLength = MAX_PASTED
/** How Ctrl K and the search screen both ask the library. */
export const byConversation = { nearest: true, perConversation: true } as const
/** The search screen and the list beside the reader ask alike, so that they share their pages. */
export const hitsPerPage = 30
/** A conversation's other matches are shown up to this many. */
const maxPassages = 200

/** The node shortens a long query too, but a proxy on the way may refuse its address. */
const shortened = (input: SearchInput): SearchInput => ({ ...input, q: shortenedQuery(input.q) })

/** Paginated search. Keeps previous results while loading and aborts superseded requests. An empty `q` sends nothing. */
export function useHits(typed: SearchInput, limit: number) {
  const { call } = useClient()
  const input = shortened(typed)
  const asking = input.q.trim() !== ''
  return useInfiniteQuery({
    queryKey: ['search', 'hits', limit, input],
    meta: { shows: input.in ? find.shows : ['library'] },
    queryFn: ({ pageParam, signal }) => call(find, { ...input, limit, ...(pageParam && { cursor: pageParam }) }, signal),
    initialPageParam: undefined as Cursor | undefined,
    getNextPageParam: (page) => page.next ?? undefined,
    // Give the empty query empty data, or the next keystroke would show the cleared query's results.
    initialData: () => (asking ? undefined : { pages: [], pageParams: [] }),
    placeholderData: (last) => (last?.pages.length ? last : undefined),
    enabled: asking,
  })
}

const hitsOfPages = (results: readonly { data?: SearchPage | undefined }[]): Hit[] =>
  results.flatMap(({ data }) => data?.items ?? [])

/** The matching messages and notes of these conversations. */
export function usePassages(input: SearchInput, conversations: readonly ConversationId[]): Hit[] {
  const { call } = useClient()
  return useQueries({
    queries: conversations.map((conversation) => {
      const asked = { ...shortened(input), perConversation: false, conversation, limit: maxPassages }
      return {
        queryKey: ['search', 'passages', asked],
        meta: { shows: ['library'] },
        queryFn: ({ signal }: { signal: AbortSignal }) => call(find, asked, signal),
      }
    }),
    combine: hitsOfPages,
  })
}

/** A search box's `onFocus`, which prepares the node for a search. A failure is left for the user's own search to report. */
export function useWarmUpSearch(scope: 'all' | 'library' = 'all'): () => void {
  const { call } = useClient()
  const offline = useOffline()?.offline
  return useCallback(() => {
    // A device's own search has nothing to prepare.
    if (offline?.currentState.figures?.away) return
    const library = { ...warmUpSearch, ...byConversation }
    // No post is that old, so the node only loads their words.
    const inputs = scope === 'all' ? [library, { ...warmUpSearch, in: 'social', to: 1 } as const] : [library]
    void Promise.allSettled(inputs.map((input) => call(find, input)))
  }, [call, scope, offline])
}

/** The number of matches. */
export const useHitCount = (input: SearchInput, wanted: boolean) =>
  useRead(find, { ...shortened(input), limit: 1 }, { enabled: wanted }).data?.total
