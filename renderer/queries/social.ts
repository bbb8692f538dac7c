/** Queries and actions of the social screens. They share the key `social`, so any social change refreshes what is shown. */
import { useInfiniteQuery, useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import type { z } from 'zod'
import { people } from '../../node-core/contract/api/people.ts'
import type { Method, Output } from '../../node-core/contract/method.ts'
import { useClient } from '../app/client-context.tsx'
import type { Client } from '../client.ts'

interface ReadOptions {
  enabled?: boolean
  refetchInterval?: number
}

export function useRead<M extends Method>(method: M, input: z.input<M['input']>, options: ReadOptions = {}) {
  const { call } = useClient()
  return useQuery({ ...options, queryKey: ['social', method.http, input], queryFn: ({ signal }) => call(method, input, signal) })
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
    queryKey: ['social', 'pages', method.http, input],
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

export const useProfile = () => useRead(people['profile.get'], {})
