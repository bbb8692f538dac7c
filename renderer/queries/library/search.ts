import { useInfiniteQuery } from '@tanstack/react-query'
import { useCallback } from 'react'
import type { z } from 'zod'
import { search, warmUpSearch } from '../../../node-core/contract/api/library/search.ts'
import type { Cursor } from '../../../node-core/contract/ids.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import { useClient } from '../../app/client-context.tsx'
import { useRead } from '../api.ts'

const find = search['search.find']
type SearchPage = Output<typeof find>
export type Hit = SearchPage['items'][number]
/** Input for `search.find`, without paging. */
export type SearchInput = Omit<z.input<(typeof find)['input']>, 'cursor' | 'limit'>

/** Maximum query length. */
export const maxQueryLength = 1000

/** Paginated search. Keeps previous results while loading and aborts superseded requests. An empty `q` sends nothing. */
export function useHits(input: SearchInput, limit: number) {
  const { call } = useClient()
  const asking = input.q.trim() !== ''
  return useInfiniteQuery({
    // Social changes invalidate the key `social`, and library changes the key `search`.
    queryKey: [...(input.in ? ['social'] : []), 'search', 'hits', limit, input],
    queryFn: ({ pageParam, signal }) => call(find, { ...input, limit, ...(pageParam && { cursor: pageParam }) }, signal),
    initialPageParam: undefined as Cursor | undefined,
    getNextPageParam: (page) => page.next ?? undefined,
    // Give the empty query empty data, or the next keystroke would show the cleared query's results.
    initialData: () => (asking ? undefined : { pages: [], pageParams: [] }),
    placeholderData: (last) => (last?.pages.length ? last : undefined),
    enabled: asking,
  })
}

/** A search box's `onFocus`, which prepares the node for a search. A failure is left for the user's own search to report. */
export function useWarmUpSearch(scope: 'all' | 'library' = 'all'): () => void {
  const { call } = useClient()
  return useCallback(() => {
    // No post is that old, so the node only loads their words.
    const inputs = scope === 'all' ? [warmUpSearch, { ...warmUpSearch, in: 'social', to: 1 } as const] : [warmUpSearch]
    void Promise.allSettled(inputs.map((input) => call(find, input)))
  }, [call, scope])
}

/** The number of matches. */
export const useHitCount = (input: SearchInput, wanted: boolean) =>
  useRead(find, { ...input, limit: 1 }, { enabled: wanted }).data?.total
