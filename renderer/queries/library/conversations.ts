import {
  keepPreviousData,
  type QueryClient,
  queryOptions,
  usePrefetchQuery,
  useQuery,
  useQueryClient,
} from '@tanstack/react-query'
import { useCallback, useRef, useState } from 'react'
import { useLocation } from 'wouter'
import type { z } from 'zod'
import { conversations } from '../../../node-core/contract/api/library/conversations.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useClient } from '../../app/client-context.tsx'
import type { Call, Client } from '../../client.ts'
import type { filterInput } from '../../components/filters/filters.ts'
import type { WriteOptions } from '../write.ts'
import { useWrite } from '../write.ts'
import { appended, edited, type Listing, merged, newListing, type Order, overlaps, pageAround, type Summary } from './listing.ts'

export type { Order, Summary }

/** Filter input for `conversations.list`. */
type ListInput = ReturnType<typeof filterInput>

const pageSize = 200
/** A little over one screenful, so the first page loads quickly. */
const firstPage = 60
/** Maximum pages to fetch when looking for overlap with the loaded list. */
const maxPages = 5
const listKey = ['conversations', 'list'] as const

export interface ConversationList {
  /** Undefined until the first answer. */
  readonly items: readonly Summary[] | undefined
  readonly more: boolean
  readonly loadingMore: boolean
  readonly error: Error | null
  /** Whether `items` still belong to the previous filters. */
  readonly stale: boolean
  /** Loads the next page and resolves to whether one was loaded. */
  loadMore(): Promise<boolean>
  again(): void
}

export function listOptions(call: Call, queries: QueryClient, input: ListInput, order: Order, visible: () => number) {
  const queryKey = [...listKey, order, input]
  return {
    queryKey,
    meta: { shows: conversations['conversations.list'].shows },
    queryFn: ({ signal }: { signal: AbortSignal }) =>
      load(call, input, order, queries.getQueryData<Listing>(queryKey), visible(), signal),
    structuralSharing: false,
    // Keep loaded pages for an hour, for when the user returns.
    gcTime: 3_600_000,
  }
}

/** Lists conversations. On invalidation, refetches only the first page and the page at the `visible` index. */
export function useConversations(input: ListInput, order: Order, visible: () => number): ConversationList {
  const { call } = useClient()
  const queries = useQueryClient()
  const options = listOptions(call, queries, input, order, visible)
  const key = options.queryKey
  const name = JSON.stringify(key)
  // This asks while rendering, and so before the effects of whatever stands beside the list.
  usePrefetchQuery(options)
  const query = useQuery({ ...options, placeholderData: keepPreviousData })
  const [more, setMore] = useState<{ name: string; error: Error | null; busy: boolean }>({ name, error: null, busy: false })
  const running = useRef<{ name: string; promise: Promise<boolean> }>(undefined)

  // biome-ignore lint/correctness/useExhaustiveDependencies: `name` is the serialized key.
  const loadMore = useCallback((): Promise<boolean> => {
    if (running.current?.name === name) return running.current.promise
    const before = queries.getQueryData<Listing>(key)
    if (!before?.next) return Promise.resolve(false)
    setMore({ name, error: null, busy: true })
    const promise = call(conversations['conversations.list'], { ...input, order, limit: pageSize, cursor: before.next })
      .then(
        (page) => {
          // Discard the page if the list's cursor changed in the meantime.
          queries.setQueryData<Listing>(key, (now) => (now?.next === before.next ? appended(now, page) : now))
          setMore({ name, error: null, busy: false })
          return true
        },
        (error: Error) => {
          setMore({ name, error, busy: false })
          return false
        },
      )
      .finally(() => {
        if (running.current?.name === name) running.current = undefined
      })
    running.current = { name, promise }
    return promise
  }, [name, call, queries])

  const own = more.name === name ? more : undefined
  return {
    items: query.data?.items,
    more: query.data ? query.data.next !== null : false,
    loadingMore: own?.busy ?? false,
    error: query.error ?? own?.error ?? null,
    stale: query.isPlaceholderData,
    loadMore,
    again: () => void (query.error ? query.refetch() : loadMore()),
  }
}

async function load(
  call: Call,
  input: ListInput,
  order: Order,
  before: Listing | undefined,
  visible: number,
  signal: AbortSignal,
): Promise<Listing> {
  const pageAt = (cursor?: Listing['next'], limit = pageSize) =>
    call(conversations['conversations.list'], { ...input, order, limit, ...(cursor && { cursor }) }, signal)
  if (!before) return newListing(await pageAt(undefined, firstPage))
  let page = await pageAt()
  for (let pages = 1; pages < maxPages && page.next && !overlaps(before, page.items, 0); pages++) {
    const next = await pageAt(page.next)
    page = { items: [...page.items, ...next.items], next: next.next }
  }
  const top = merged(before, page, 0, order)
  const around = visible >= pageSize ? pageAround(top, visible) : undefined
  return around ? merged(top, await pageAt(around.cursor), around.from, order) : top
}

export const summaryOptions = ({ call }: Client, id: ConversationId) =>
  queryOptions({
    queryKey: ['conversations', 'one', id],
    meta: { shows: ['library'] },
    queryFn: ({ signal }) => call(conversations['conversations.get'], { conversation: id }, signal),
  })

/** Fetches one conversation's summary. */
export const useSummary = (id: ConversationId) => useQuery(summaryOptions(useClient(), id))

/** Looks up a summary in the query cache. */
export function cachedSummary(queries: QueryClient, id: ConversationId): Summary | undefined {
  const one = queries.getQueryData<Summary>(['conversations', 'one', id])
  if (one) return one
  for (const [, listing] of queries.getQueriesData<Listing>({ queryKey: listKey })) {
    const found = listing?.items.find((item) => item.id === id)
    if (found) return found
  }
  return undefined
}

/** Applies a change to every cached copy of a conversation. */
function updateCached(queries: QueryClient, id: ConversationId, change: (one: Summary) => Summary | undefined): void {
  queries.setQueriesData<Listing>({ queryKey: listKey }, (listing) => listing && edited(listing, id, change))
  queries.setQueriesData<Summary>({ queryKey: ['conversations', 'one', id] }, (one) => one && change(one))
}

type Edit = z.input<(typeof conversations)['conversations.edit']['input']>

/** Changes a conversation's title, star or archive mark, and shows the change before the answer. */
export function useEditConversation(options?: WriteOptions<Edit, Summary>) {
  const queries = useQueryClient()
  return useWrite(conversations['conversations.edit'], {
    // Parallel requests could be reordered, letting “archive” override its “undo”.
    queue: 'conversations',
    optimistic({ conversation, ...edit }) {
      const id = conversation as ConversationId
      const before = cachedSummary(queries, id)
      const names = (['title', 'starred', 'archived'] as const).filter((name) => edit[name] !== undefined && edit[name] !== null)
      const show = (from: Partial<Record<(typeof names)[number], unknown>>): void =>
        updateCached(queries, id, (one) => ({ ...one, ...Object.fromEntries(names.map((name) => [name, from[name]])) }))
      if (before)
        void queries.cancelQueries({ queryKey: ['conversations', 'one', id], predicate: ({ state }) => state.data !== undefined })
      show(edit)
      return before && (() => show(before))
    },
    ...options,
  })
}

/** Deletes permanently, and leaves the conversation if it is open. */
export function useDeleteConversation(deleted?: () => void) {
  const queries = useQueryClient()
  const [, navigate] = useLocation()
  return useWrite((call, conversation: ConversationId) => call(conversations['conversations.delete'], { conversation }), {
    queue: 'conversations',
    answered(_, id) {
      if (location.pathname === `/c/${id}`) navigate('/', { replace: true })
      updateCached(queries, id, () => undefined)
      for (const resource of ['conversations', 'units', 'notes', 'tags', 'search'])
        queries.removeQueries({ queryKey: [resource], predicate: ({ queryHash }) => queryHash.includes(id) })
      deleted?.()
    },
  })
}
