/** The data layer: reads by method, which `topics.ts` keeps current, and actions. */
import { keepPreviousData, useInfiniteQuery, useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { useEffect } from 'react'
import type { z } from 'zod'
import type { Method, Output } from '../../node-core/contract/method.ts'
import { useClient } from '../app/client-context.tsx'
import { useLive } from '../app/live-context.tsx'
import type { Client } from '../client.ts'
import { keyOf } from './topics.ts'

interface ReadOptions {
  enabled?: boolean
  /** For state that no topic announces: the node sends each new result while the component is mounted. */
  watch?: boolean
}

export function useRead<M extends Method>(method: M, input: z.input<M['input']>, { enabled = true, watch }: ReadOptions = {}) {
  const { call } = useClient()
  const queries = useQueryClient()
  const live = useLive()
  const queryKey = [...keyOf(method), input]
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
    queryFn: ({ signal }) => call(method, input, signal),
    enabled,
    refetchOnMount: watch ? 'always' : true,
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

/** Returns a function that reloads the queries of `method`. */
export function useReload(method: Method): () => Promise<void> {
  const queries = useQueryClient()
  return () => queries.invalidateQueries({ queryKey: keyOf(method) })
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
type ItemOf<M extends Method> = Output<M> extends { items: (infer Item)[] } ? Item : never

/** Reads a `{items, next}` list page by page. */
export function usePages<M extends Method>(method: M, input: z.input<M['input']>): Pages<ItemOf<M>> {
  const { call } = useClient()
  const { data, error, hasNextPage, fetchNextPage } = useInfiniteQuery({
    queryKey: [...keyOf(method), 'pages', input],
    initialPageParam: undefined as string | undefined,
    queryFn: ({ pageParam: cursor, signal }) =>
      call(method, { ...input, cursor }, signal) as Promise<{ items: ItemOf<M>[]; next: string | null }>,
    getNextPageParam: ({ next }) => next,
  })
  return { items: data?.pages.flatMap(({ items }) => items), error, more: hasNextPage ? () => void fetchNextPage() : undefined }
}

export type Action = (call: Client['call']) => Promise<unknown>

/** Runs API calls, and stays pending until the social queries show their result. */
export function useAction() {
  const { call } = useClient()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: (action: Action) => action(call),
    onSuccess: () => queries.invalidateQueries({ queryKey: ['social'] }),
  })
}
