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
import { type Entry, entryOf, entryOfGroup, entryOfHit, isFolded } from './entries.ts'
import { useLibraryState } from './library-state.ts'
import { type Origin, useListOrigin } from './list-origin.ts'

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
  const asked = isSearch ? origin.input : { q: isProject ? '' : title, kind: ['title' as const], ...input }
  const hits = useHits(asked, hitsPerPage)
  const isFound = asked.q !== ''
  // While a list loads, the one before it is shown only if both are of the library.
  const items = isProject && list.stale ? undefined : list.items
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
    return listed?.filter((one) => showsMinor || one === openMinor || !isFolded(one)).map((one) => entryOf(one, order))
  }, [isSearch, isFound, pages, listed, order, showsMinor, openMinor])

  const { loadMore: loadList } = list
  const { fetchNextPage, hasNextPage } = hits
  const loadMore = useCallback(async () => {
    if (!isFound) return await loadList()
    return hasNextPage ? (await fetchNextPage({ cancelRefetch: false })).isSuccess : false
  }, [isFound, loadList, hasNextPage, fetchNextPage])
  const state = isFound
    ? { hasMore: hasNextPage, isLoading: hits.isFetching, isLoadingMore: hits.isFetchingNextPage, error: hits.error }
    : { hasMore: list.more, isLoading: list.loadingMore || list.stale, isLoadingMore: list.loadingMore, error: list.error }
  return (
    <Provider
      value={{
        ...state,
        origin,
        name: JSON.stringify(isFound ? asked : [input, order]),
        entries,
        isFound,
        minor: { count: minor.length, isShown: showsMinor, toggle: () => setShowsMinor(!showsMinor) },
        again: isFound ? () => void hits.refetch() : list.again,
        loadMore,
        handle,
      }}
    >
      {children}
    </Provider>
  )
}
