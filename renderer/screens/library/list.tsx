/** The list beside the reader: the library's, a project's or a search's. The pane shows it, and the reader moves through it. */
import { type ReactNode, type RefObject, useCallback, useMemo, useRef, useState } from 'react'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useNow } from '../../app/clock.tsx'
import { requiredContext } from '../../app/required-context.ts'
import { filterInput } from '../../components/filters/filters.ts'
import { useThrottled } from '../../components/hooks/use-throttled.ts'
import { useConversations } from '../../queries/library/conversations.ts'
import { hitsPerPage, useHits } from '../../queries/library/search.ts'
import { groupHits } from '../search/hit-groups.ts'
import { type Entry, entryOf, entryOfGroup, entryOfHit, isFolded, withStarredFirst } from './entries.ts'
import { useLibraryState } from './library-state.ts'
import { type Origin, useListOrigin } from './list-origin.ts'

const none = [] as const
const minute = 60_000
/** Search throttle in milliseconds. */
const throttleMs = 50

interface ListHandle {
  /** Moves focus into the list. */
  enter(): void
  /** The index of the first visible entry. */
  visible(): number
}

interface List {
  readonly origin: Origin
  /** Tells one list from another. */
  readonly name: string
  /** What “Select all” asks for. */
  readonly all: ReturnType<typeof filterInput> & { q?: string; kind?: ['title']; folded?: false }
  /** Undefined until the first answer. */
  readonly entries: readonly Entry[] | undefined
  /** Whether the entries are hits, and so not in the order of their dates. */
  readonly isFound: boolean
  /** How many minor conversations the list has, and whether it shows them. */
  readonly minor: { readonly count: number; readonly isShown: boolean; readonly toggle: () => void }
  readonly hasMore: boolean
  readonly isLoading: boolean
  readonly isLoadingMore: boolean
  readonly error: Error | null
  readonly again: () => void
  /** Resolves to whether a page was loaded. */
  readonly loadMore: () => Promise<boolean>
  readonly handle: RefObject<ListHandle | null>
}

const [Provider, useList] = requiredContext<List>('list')

export { useList }

export function ListProvider({ open, children }: { open: ConversationId | undefined; children: ReactNode }) {
  const now = useNow(minute)
  const origin = useListOrigin()
  const [{ filters, order: chosenOrder, words }] = useLibraryState()
  const title = useThrottled(words.trim(), throttleMs)
  const handle = useRef<ListHandle>(null)
  const isProject = origin?.kind === 'project'
  const isSearch = origin?.kind === 'search'
  // Periods start at midnight, so the query is stable all day.
  const input = isProject ? { project: [origin.id] } : filterInput(filters, now)
  const order = isProject ? 'updated' : chosenOrder
  const archived = isProject ? 'both' : filters.archived
  const list = useConversations(input, order, () => handle.current?.visible() ?? 0)
  const pinsStarred = !isProject && !filters.starred
  // Where nothing is pinned, this is the same query as the list's.
  const starred = useConversations(pinsStarred ? { ...input, starred: true } : input, order, () => handle.current?.visible() ?? 0)
  const hasMoreStarred = pinsStarred && starred.more
  const asked = isSearch ? origin.input : { q: isProject ? '' : title, kind: ['title' as const], ...input }
  const hits = useHits(asked, hitsPerPage)
  const isFound = asked.q !== ''
  // While a list loads, the one before it is shown only if both are of the library.
  const dated = isProject && list.stale ? undefined : list.items
  const first = starred.items ?? (starred.error ? none : undefined)
  const items = useMemo(
    () => (pinsStarred ? dated && first && withStarredFirst(dated, first, hasMoreStarred, order) : dated),
    [pinsStarred, dated, first, hasMoreStarred, order],
  )
  const pages = isSearch && hits.isPlaceholderData ? undefined : hits.data?.pages

  const [showsMinor, setShowsMinor] = useState(false)
  const listed = useMemo(
    () => items?.filter((one) => archived === 'both' || one.archived === (archived === 'only')),
    [items, archived],
  )
  const minor = useMemo(() => (isFound ? [] : (listed?.filter(isFolded) ?? [])), [isFound, listed])
  const openMinor = minor.find(({ id }) => id === open)
  const entries = useMemo((): readonly Entry[] | undefined => {
    const found = pages?.flatMap((page) => page.items)
    if (isSearch) return found && groupHits(found).flatMap((group) => entryOfGroup(group) ?? [])
    if (isFound) return found?.flatMap((hit) => entryOfHit(hit) ?? [])
    return listed
      ?.filter((one) => showsMinor || one === openMinor || !isFolded(one))
      .map((one) => ({ ...entryOf(one, order), isPinned: pinsStarred && one.starred }))
  }, [pinsStarred, isSearch, isFound, pages, listed, order, showsMinor, openMinor])

  const paged = hasMoreStarred ? starred : list
  const { loadMore: loadList } = paged
  const { fetchNextPage, hasNextPage } = hits
  const loadMore = useCallback(async () => {
    if (!isFound) return await loadList()
    return hasNextPage ? (await fetchNextPage({ cancelRefetch: false })).isSuccess : false
  }, [isFound, loadList, hasNextPage, fetchNextPage])
  const state = isFound
    ? { hasMore: hasNextPage, isLoading: hits.isFetching, isLoadingMore: hits.isFetchingNextPage, error: hits.error }
    : {
        hasMore: paged.more,
        isLoading: paged.loadingMore || list.stale || starred.stale,
        isLoadingMore: paged.loadingMore,
        error: paged.error,
      }
  return (
    <Provider
      value={{
        ...state,
        origin,
        name: JSON.stringify(isFound ? asked : [input, order]),
        all: { ...input, ...(isFound ? { q: title, kind: ['title'] } : !showsMinor && { folded: false }) },
        entries,
        isFound,
        minor: { count: minor.length, isShown: showsMinor, toggle: () => setShowsMinor(!showsMinor) },
        again: isFound ? () => void hits.refetch() : paged.again,
        loadMore,
        handle,
      }}
    >
      {children}
    </Provider>
  )
}
