/** The data layer: reads by method, which `topics.ts` keeps current, and actions. */
import {
  infiniteQueryOptions,
  keepPreviousData,
  type UseMutationOptions,
  useInfiniteQuery,
  useMutation,
  useQuery,
  useQueryClient,
} from '@tanstack/react-query'
import { useEffect, useMemo } from 'react'
import type { z } from 'zod'
import type { Method, Output } from '../../node-core/contract/method.ts'
import type { ItemOf } from '../all-items.ts'
import { useClient } from '../app/client-context.tsx'
import { useLive } from '../app/live-context.tsx'
import type { Client } from '../client.ts'
import { keyOf } from './topics.ts'

interface ReadOptions {
  enabled?: boolean
  /** For state that no topic announces: the node sends each new result while the component is mounted. */
  watch?: boolean
  /** For state that changes outside VIVIM: it is read again on every mount. */
  fresh?: boolean
}

export const readOptions = <M extends Method>({ call }: Client, method: M, input: z.input<M['input']>) => ({
  queryKey: [...keyOf(method), input],
  queryFn: ({ signal }: { signal: AbortSignal }) => call(method, input, signal),
})

export function useRead<M extends Method>(
  method: M,
  input: z.input<M['input']>,
  { enabled = true, watch, fresh }: ReadOptions = {},
) {
  const { queryKey, queryFn } = readOptions(useClient(), method, input)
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
    queryKey,
    queryFn,
    enabled,
    refetchOnMount: watch || fresh ? 'always' : true,
  })
}

/** A read that no topic reloads and that is dropped on unmount, for forms and previews. `name` keeps two views apart. */
export function useSnapshot<M extends Method>(
  name: string,
  method: M,
  input: z.input<M['input']>,
  { enabled = true, keepPrevious = false } = {},
) {
  const { call } = useClient()
  return useQuery({
    queryKey: ['snapshot', name, input],
    queryFn: ({ signal }) => call(method, input, signal),
    enabled,
    gcTime: 0,
    ...(keepPrevious && { placeholderData: keepPreviousData }),
  })
}

/** Returns a function that reloads every query of these resources (see `topics.ts`). */
export function useReload(...resources: string[]): () => Promise<unknown> {
  const queries = useQueryClient()
  return () => Promise.all(resources.map((resource) => queries.invalidateQueries({ queryKey: [resource] })))
}

/** Like `useRead` without input, for a method that returns `{items}`. */
export function useItems<M extends Method>(method: M, options?: ReadOptions) {
  const { data, error, refetch } = useRead<Method>(method, {}, options)
  return { data: (data as { items: ItemOf<M>[] } | undefined)?.items, error, refetch }
}

export interface Pages<Item> {
  items: Item[] | undefined
  error: unknown
  /** Undefined on the last page. */
  more: (() => void) | undefined
}

export const pagesOptions = <M extends Method>({ call }: Client, method: M, input: z.input<M['input']>) =>
  infiniteQueryOptions({
    queryKey: [...keyOf(method), 'pages', input],
    initialPageParam: undefined as string | undefined,
    queryFn: ({ pageParam: cursor, signal }) =>
      call(method, { ...input, cursor }, signal) as Promise<{ items: ItemOf<M>[]; next: string | null }>,
    getNextPageParam: ({ next }) => next,
  })

/** Reads a `{items, next}` list page by page. */
export function usePages<M extends Method>(method: M, input: z.input<M['input']>, { keepPrevious = false } = {}) {
  const { data, error, refetch, hasNextPage, fetchNextPage, isFetchingNextPage } = useInfiniteQuery({
    ...pagesOptions(useClient(), method, input),
    ...(keepPrevious && { placeholderData: keepPreviousData }),
  })
  const items = useMemo(() => data?.pages.flatMap((page) => page.items), [data])
  return { items, error, refetch, more: hasNextPage ? () => void fetchNextPage() : undefined, loadingMore: isFetchingNextPage }
}

/** Calls `method` with the input that `mutate` is given. */
export function useWrite<M extends Method>(method: M, options?: UseMutationOptions<Output<M>, Error, z.input<M['input']>>) {
  const { call } = useClient()
  return useMutation({ ...options, mutationFn: (input: z.input<M['input']>) => call(method, input) })
}

export type Action = (call: Client['call']) => Promise<unknown>

/** Runs API calls, and stays pending until the social queries show their result. */
export function useAction() {
  const { call } = useClient()
  return useMutation({ mutationFn: (action: Action) => action(call), onSuccess: useReload('social') })
}
