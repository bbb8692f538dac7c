/** Pages of the feed that keep their posts, so that a reload changes counts and removes posts but never moves the rest. */

import { useQuery, useQueryClient } from '@tanstack/react-query'
import { MAX_KNOWN_ITEMS } from '../../node-core/contract/api/fields.ts'
import { type FeedItem, feed, inCards } from '../../node-core/contract/api/social/feed.ts'
import type { Cursor } from '../../node-core/contract/ids.ts'
import { occursIn } from '../../node-core/contract/subjects.ts'
import { useClient } from '../app/client-context.tsx'
import { useOffline } from '../app/offline-context.tsx'
import { type Cards, type CardsInput, readCards } from '../read-cards.ts'
import { keyOf } from './api.ts'
import { useWrite } from './write.ts'

export interface FeedFilter {
  person?: string
  circle?: string
  tag?: string | undefined
}

/** The data kept for a page while its posts are not in memory. Set by its first load. */
export interface FeedPage {
  readonly cursor: Cursor | undefined
  ids?: readonly string[]
  next?: Cursor | null
  /** Whether the posts came from a device's copy while the app was opening. */
  isFromCopy?: boolean
  /** In pixels. */
  height?: number
}

interface PagePosts {
  items: FeedItem[]
  fresh: FeedItem[]
  /** Posts of the following page that a reload has read. They are kept so that the next reload does not transfer them. */
  beyond: FeedItem[]
}

const PAGE_SIZE = 12
/** How many requests may look for a page's posts, which newer ones have pushed back. */
const MAX_REQUESTS = 10

/** `visit` separates one reading of the feed from the next. `fresh` are posts that arrived after the first load. */
export function useFeedPage(filter: FeedFilter, visit: number, page: FeedPage) {
  const { call } = useClient()
  const offline = useOffline()?.offline
  return useQuery({
    queryKey: [...keyOf(feed['feed.list']), filter, visit, page.cursor],
    // New posts show only above the first page.
    meta: { shows: page.cursor ? inCards : feed['feed.list'].shows },
    gcTime: 20_000,
    async queryFn({ signal, client, queryKey }): Promise<PagePosts> {
      const before = client.getQueryData<PagePosts>(queryKey)
      const held = before && [...before.items, ...before.fresh, ...before.beyond]
      // There is room for one new post, so that its arrival takes one request.
      const limit = before && !page.cursor ? Math.min(before.items.length + before.fresh.length + 1, MAX_KNOWN_ITEMS) : 0
      const read = (cursor: Cursor | undefined) =>
        readCards(call, { ...filter, cursor, limit: Math.max(limit, PAGE_SIZE) }, held, signal)
      const isFromCopy = offline?.currentState.figures?.opening === true
      let { items, next } = await read(page.cursor)
      // The node's first answer replaces the copy, unless the user has begun to read.
      const isReplaced = page.isFromCopy && !page.cursor && !document.getElementById('main')?.scrollTop
      if (!page.ids?.length || isReplaced) Object.assign(page, { ids: items.map(({ id }) => id), next })
      page.isFromCopy = isFromCopy
      const ids = page.ids ?? []
      const isKnown = ({ id }: FeedItem): boolean => ids.includes(id)
      const isComplete = (): boolean =>
        ids.length === 0 || items.some(({ id }) => id === ids.at(-1)) || (items.some(isKnown) && !items.slice(-1).some(isKnown))
      for (let requests = 1; next && requests < MAX_REQUESTS && !isComplete(); requests++) {
        const more = await read(next)
        items = [...items, ...more.items]
        next = more.next
      }
      // Posts after the last known one belong to the following page, if there is one.
      const end = page.next && items.some(isKnown) ? items.findLastIndex(isKnown) : items.length
      return {
        items: ids.flatMap((id) => items.find((item) => item.id === id) ?? []),
        fresh: items.slice(0, end).filter((item) => !isKnown(item)),
        beyond: items.slice(end + 1),
      }
    },
  })
}

export function useCards(input: CardsInput, enabled: boolean) {
  const { call } = useClient()
  return useQuery({
    queryKey: [...keyOf(feed['feed.list']), 'cards', input],
    meta: { shows: feed['feed.list'].shows },
    queryFn: ({ signal, client, queryKey }): Promise<Cards> =>
      readCards(call, input, client.getQueryData<Cards>(queryKey)?.items, signal),
    enabled,
  })
}

type Reaction = 'feed.like' | 'feed.unlike' | 'feed.reshare' | 'feed.unreshare'

/** Likes or reshares, or takes that back. A post's counts show from the answer, and a reply's once its thread is reloaded. */
export function useReaction(id: string, isReply = false) {
  const queries = useQueryClient()
  return useWrite((call, reaction: Reaction) => call(feed[reaction], { id, cards: true }), {
    about: 'post',
    reload: isReply,
    answered(answer) {
      // A phone's queued reaction has no answer. Its copy shows it.
      if (answer.id !== id) return
      const { liked, likes, reshared, reshares } = answer
      // A changed card is no longer the version that the node gave.
      const change = (post: FeedItem): FeedItem => ({ ...post, liked, likes, reshared, reshares, version: undefined })
      for (const [key, data] of queries.getQueriesData({ queryKey: keyOf(feed['feed.list']).slice(0, 1) }))
        if (occursIn(data, id)) queries.setQueryData(key, withPost(data, id, change))
    },
  })
}

/** A copy of a query's result in which the post with this id is changed, wherever it stands. */
function withPost(value: unknown, id: string, change: (post: FeedItem) => FeedItem): unknown {
  if (Array.isArray(value)) return value.map((part) => withPost(part, id, change))
  if (typeof value !== 'object' || value === null) return value
  if ('reshared' in value) return (value as FeedItem).id === id ? change(value as FeedItem) : value
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, withPost(part, id, change)]))
}
