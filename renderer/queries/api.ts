/** Reads by method, which are reloaded when a subject in the method's `shows` changes. Writes are in `write.ts`. */

import {
  type InfiniteData,
  infiniteQueryOptions,
  keepPreviousData,
  type QueryKey,
  useInfiniteQuery,
  useQuery,
  useQueryClient,
} from '@tanstack/react-query'
import { useEffect, useMemo } from 'react'
import type { z } from 'zod'
import { apiRoot, type Method, type ReadMethod } from '../../node-core/contract/method.ts'
import type { Shows } from '../../node-core/contract/subjects.ts'
import type { ItemOf } from '../all-items.ts'
import { useClient } from '../app/client-context.tsx'
import { useLive } from '../app/live-context.tsx'
import type { Client } from '../client.ts'
import { readChanged } from '../read-changed.ts'

interface ReadOptions {
  enabled?: boolean
  /** For state that has no subject: the node sends each new result while the component is mounted. */
  watch?: boolean
  /** For state that changes outside VIVIM: it is read again on every mount. */
  fresh?: boolean
}

/** The start of the key of every query of `method`: its resource, such as `feed`, and its route. */
export const keyOf = ({ http }: Method): QueryKey => [http.split(`${apiRoot}/`)[1]?.split('/')[0], http]

export const readOptions = <M extends ReadMethod>({ call }: Client, method: M, input: z.input<M['input']>) => ({
  queryKey: [...keyOf(method), input],
  meta: { shows: method.shows },
  queryFn: ({ signal }: { signal: AbortSignal }) => call(method, input, signal),
})

export function useRead<M extends ReadMethod>(
  method: M,
  input: z.input<M['input']>,
  { enabled = true, watch, fresh }: ReadOptions = {},
) {
  const options = readOptions(useClient(), method, input)
  const { queryKey } = options
  const queries = useQueryClient()
  const live = useLive()
  const watched = watch && enabled ? JSON.stringify(queryKey) : undefined
  // biome-ignore lint/correctness/useExhaustiveDependencies: `watched` is the serialized key.
  useEffect(() => {
    if (!watched) return
    const abort = new AbortController()
    void live.follow(
      method,
      () => input,
      (result) => queries.setQueryData<unknown>(queryKey, result),
      abort.signal,
    )
    return () => abort.abort()
  }, [watched, live, queries])
  return useQuery({
    ...options,
    meta: { ...options.meta, isUntracked: Boolean(enabled && (watch || fresh) && method.shows.length === 0) },
    enabled,
    refetchOnMount: watch || fresh ? 'always' : true,
  })
}

/** A read that no change reloads and that is dropped on unmount, for forms and previews. `name` keeps two views apart. */
export function useSnapshot<M extends Method>(
  name: string,
  method: M,
  input: z.input<M['input']>,
  { enabled = true, keepPrevious = false } = {},
) {
  const { call } = useClient()
  return useQuery({
    queryKey: ['snapshot', name, input],
    meta: { shows: [] },
    queryFn: ({ signal }) => call(method, input, signal),
    enabled,
    gcTime: 0,
    ...(keepPrevious && { placeholderData: keepPreviousData }),
  })
}

/** Like `useRead` without input, for a method that returns `{items}`. */
export function useItems<M extends ReadMethod>(method: M, options?: ReadOptions) {
  const { data, error, isLoading, refetch } = useRead<ReadMethod>(method, {}, options)
  return { data: (data as { items: ItemOf<M>[] } | undefined)?.items, error, isLoading, refetch }
}

export interface Pages<Item> {
  items: Item[] | undefined
  error: unknown
  /** Undefined on the last page. */
  more: (() => void) | undefined
}

type Page<M extends Method> = { items: ItemOf<M>[]; next: string | null }

export const pagesOptions = <M extends ReadMethod>(
  { call }: Client,
  method: M,
  input: z.input<M['input']>,
  shows: Shows = method.shows,
) =>
  infiniteQueryOptions({
    queryKey: [...keyOf(method), 'pages', input],
    meta: { shows },
    initialPageParam: undefined as string | undefined,
    queryFn({ pageParam: cursor, signal, client, queryKey }) {
      const read = (more: object) => call(method, { ...input, cursor, ...more }, signal) as Promise<Page<M> & { items: never[] }>
      if (cursor !== undefined || !('known' in method.input.shape)) return read({})
      const held = client.getQueryData<InfiniteData<{ items: never[] }>>(queryKey)?.pages[0]?.items
      return readChanged(held, (known) => read({ known })) as Promise<Page<M>>
    },
    getNextPageParam: ({ next }) => next,
  })

/** Reads a `{items, next}` list page by page. `shows` replaces the method's, for an input that shows less. */
export function usePages<M extends ReadMethod>(
  method: M,
  input: z.input<M['input']>,
  { keepPrevious, shows }: { keepPrevious?: boolean; shows?: Shows } = {},
) {
  const { data, error, refetch, hasNextPage, fetchNextPage, isFetchingNextPage } = useInfiniteQuery({
    ...pagesOptions(useClient(), method, input, shows),
    ...(keepPrevious && { placeholderData: keepPreviousData }),
  })
  const items = useMemo(() => data?.pages.flatMap((page) => page.items), [data])
  return { items, error, refetch, more: hasNextPage ? () => void fetchNextPage() : undefined, loadingMore: isFetchingNextPage }
}
