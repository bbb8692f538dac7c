import { type ReactNode, useCallback, useEffect, useMemo, useRef, useState } from 'react'
import { Link } from 'wouter'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useNow } from '../../app/clock.tsx'
import { useText } from '../../app/language/language.tsx'
import { lazyComponent } from '../../app/lazy-component.tsx'
import buttons from '../../components/button.module.css'
import { Button } from '../../components/button.tsx'
import { FilterButton } from '../../components/filters/filter-button.tsx'
import { FilterChips } from '../../components/filters/filter-chips.tsx'
import { countFilters, filterInput, libraryDefaults } from '../../components/filters/filters.ts'
import { Radios } from '../../components/filters/radios.tsx'
import { SearchField } from '../../components/forms/search-field.tsx'
import { useThrottled } from '../../components/hooks/use-throttled.ts'
import { useWindowKey } from '../../components/hooks/use-window-key.ts'
import { Loading } from '../../components/loading.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { useConversations, usePrefetchConversations } from '../../queries/library/conversations.ts'
import { maxQueryLength, useHits, useWarmUpSearch } from '../../queries/library/search.ts'
import { type StatusMessage, useActions } from './actions.tsx'
import { ConversationList, type ListHandle } from './conversation-list.tsx'
import { EmptyList } from './empty-states.tsx'
import { type Entry, entryOf, entryOfHit, isFolded } from './entries.ts'
import { StarredPassages } from './home/starred-passages.tsx'
import css from './library.module.css'
import { useLibraryState } from './library-state.ts'
import { StoppedSources } from './sources.tsx'
import { Views } from './views.tsx'

const bulkBar = lazyComponent(() => import('./bulk-bar.tsx'))
const minute = 60_000
const screenful = 40
/** Search throttle in milliseconds. */
const throttleMs = 50

/** Milliseconds to show a status message, without and with undo. */
const statusTime = 5000
const undoTime = 15_000

/** Stands in for the pane until it has rendered. */
export function ListPrefetch() {
  const [{ filters, order }] = useLibraryState()
  usePrefetchConversations(filterInput(filters, useNow(minute)), order)
  return <div data-deferred />
}

/** The list and its filters. `beside` means another pane has the main content. */
export function ListPane(props: { open: ConversationId | undefined; beside: boolean; held: boolean; top: ReactNode }) {
  const { open, beside, held } = props
  const text = useText()
  const now = useNow(minute)
  const [{ filters, order, words, active }, change] = useLibraryState()
  const asked = useThrottled(words.trim(), throttleMs)
  const handle = useRef<ListHandle>(null)
  const field = useRef<HTMLInputElement>(null)
  // Periods start at midnight, so the query is stable all day.
  const input = useMemo(() => filterInput(filters, now), [filters, now])
  const list = useConversations(input, order, () => handle.current?.visible() ?? 0)
  const byTitle = asked !== ''
  const warmUp = useWarmUpSearch('library')
  const hits = useHits({ q: asked, kind: ['title'], ...input }, 50)
  const [status, tell] = useState<StatusMessage>()
  useEffect(() => {
    if (!status) return
    const timer = setTimeout(() => tell(undefined), status.undo ? undoTime : statusTime)
    return () => clearTimeout(timer)
  }, [status])
  const left = useRef(false)
  const gone = useCallback(() => {
    left.current = true
  }, [])
  const actions = useActions({ open, tell, gone })

  const { items } = list
  const listed = useMemo(
    () => items?.filter(({ archived }) => filters.archived === 'both' || archived === (filters.archived === 'only')),
    [items, filters.archived],
  )
  const [unfolded, setUnfolded] = useState(false)
  const folded = useMemo(() => (byTitle ? 0 : (listed?.filter(isFolded).length ?? 0)), [byTitle, listed])
  const entries = useMemo(
    (): readonly Entry[] | undefined =>
      byTitle
        ? hits.data?.pages.flatMap((page) => page.items.flatMap((hit) => entryOfHit(hit) ?? []))
        : listed?.filter((one) => unfolded || !isFolded(one)).map((one) => entryOf(one, order)),
    [byTitle, hits.data, listed, order, unfolded],
  )
  const { loadMore: loadList } = list
  const { fetchNextPage, hasNextPage } = hits
  const loadMore = useCallback(async () => {
    if (!byTitle) return await loadList()
    return hasNextPage ? (await fetchNextPage()).isSuccess : false
  }, [byTitle, loadList, hasNextPage, fetchNextPage])
  // On phones, refocus the list when the conversation closes.
  const before = useRef(open)
  useEffect(() => {
    if (before.current && !open && document.activeElement === document.body) handle.current?.enter()
    before.current = open
  }, [open])
  const setActive = useCallback((id: ConversationId) => change({ active: id }), [change])
  const toField = useCallback(() => field.current?.focus(), [])
  useWindowKey('f', toField)
  // An open conversation has these keys for itself.
  const toList = useCallback(() => handle.current?.enter(), [])
  useWindowKey('j', toList, !open)
  useWindowKey('k', toList, !open)
  useWindowKey('ArrowDown', toList, !open)
  useWindowKey('ArrowUp', toList, !open)

  // When the focused row is removed, focus its neighbour.
  // biome-ignore lint/correctness/useExhaustiveDependencies: after each change of the list.
  useEffect(() => {
    if (!left.current || document.activeElement !== document.body) return
    left.current = false
    handle.current?.enter()
  }, [entries])

  // Undefined outside selection mode. Bulk actions skip rows that the filters hide.
  const [selection, setSelection] = useState<ReadonlySet<ConversationId>>()
  const select = useCallback(
    (id: ConversationId, on: boolean) =>
      setSelection((ids) => ids && new Set(on ? [...ids, id] : [...ids].filter((other) => other !== id))),
    [],
  )
  const showTag = useCallback((tag: string) => change({ filters: { ...filters, tag: [tag] } }), [change, filters])

  const error = byTitle ? hits.error : list.error
  // Pages are loaded to the end for “Select all”, and until the list can scroll when folding has shortened it.
  const [isSelectingAll, setSelectingAll] = useState(false)
  const hasMore = byTitle ? hasNextPage : list.more
  const isLoading = byTitle ? hits.isFetching : list.loadingMore || list.stale
  useEffect(() => {
    if (error || !selection) setSelectingAll(false)
    if (!entries || error || isLoading) return
    if (hasMore && (isSelectingAll || (folded > 0 && entries.length < screenful))) void loadMore()
    else if (isSelectingAll && selection) {
      setSelection(new Set(entries.map(({ id }) => id)))
      setSelectingAll(false)
    }
  }, [entries, error, folded, hasMore, isLoading, isSelectingAll, loadMore, selection])
  const Title = beside ? 'h2' : 'h1'
  return (
    <section className={css.pane} aria-label={text('library.list')}>
      <header className={css.head}>
        <div className={css.titles}>
          <Title className={css.name}>{text('app.library')}</Title>
          <span className={css.tools}>
            <Link href="/import" className={`${buttons['button']} ${buttons['quiet']}`}>
              {text('app.import')}
            </Link>
            <Button kind="quiet" onClick={() => setSelection(selection ? undefined : new Set())}>
              {text(selection ? 'app.cancel' : 'library.bulk.select')}
            </Button>
            <FilterButton
              label={text('library.filter')}
              filters={filters}
              defaults={libraryDefaults}
              change={(next) => change({ filters: next })}
            >
              <div className={css.order}>
                <Radios
                  name={text('library.order')}
                  titled
                  choices={[
                    { value: 'updated', label: text('library.order.updated') },
                    { value: 'created', label: text('library.order.created') },
                  ]}
                  chosen={order}
                  choose={(next) => change({ order: next })}
                />
              </div>
            </FilterButton>
          </span>
        </div>
        {props.top}
        <Views filters={filters} change={(next) => change({ filters: next })} />
        <SearchField
          ref={field}
          label={text('library.find')}
          value={words}
          maxLength={maxQueryLength}
          change={(next) => change({ words: next })}
          onFocus={warmUp}
          onKeyDown={(event) => {
            if (event.nativeEvent.isComposing) return
            if (event.key === 'ArrowDown' || (event.key === 'Enter' && entries?.length)) {
              event.preventDefault()
              handle.current?.enter()
            } else if (event.key === 'Escape' && words !== '') {
              event.preventDefault()
              change({ words: '' })
            }
          }}
        />
        <FilterChips filters={filters} defaults={libraryDefaults} change={(next) => change({ filters: next })} />
      </header>
      <StoppedSources />
      {filters.starred && !byTitle && (
        <div className={css.passages} data-alone={entries?.length === 0 || undefined}>
          <StarredPassages first={12} />
        </div>
      )}
      {error && (
        <div className={css.notice}>
          <ErrorNotice error={error} again={() => (byTitle ? void hits.refetch() : list.again())} />
        </div>
      )}
      {!entries && !error && <Loading />}
      {entries && entries.length > 0 && (
        <ConversationList
          key={byTitle ? 'titles' : 'list'}
          name={byTitle ? `titles ${asked}` : JSON.stringify([input, order])}
          entries={entries}
          grouped={!byTitle}
          heading={beside ? 'h3' : 'h2'}
          now={now}
          open={open}
          active={active}
          setActive={setActive}
          loadMore={loadMore}
          press={actions.press}
          onMenu={actions.openMenu}
          leave={toField}
          selection={selection}
          onSelect={select}
          onTag={showTag}
          handle={handle}
          foot={(byTitle ? hits.isFetchingNextPage : list.loadingMore) && <p className={css.foot}>{text('app.loading')}</p>}
        />
      )}
      {entries?.length === 0 && !error && folded === 0 && !(byTitle ? hits.isFetching : list.stale) && (
        <EmptyList
          held={held}
          words={byTitle ? asked : ''}
          filters={countFilters(filters, libraryDefaults)}
          clear={() => change({ filters: libraryDefaults })}
          showArchived={filters.archived === 'hidden' ? () => change({ filters: { ...filters, archived: 'both' } }) : undefined}
        />
      )}
      {folded > 0 && (
        <button type="button" className={css.folded} onClick={() => setUnfolded(!unfolded)}>
          {text(unfolded ? 'library.minor.hide' : 'library.minor.show')}
        </button>
      )}
      {selection && entries && (
        <bulkBar.Part
          selected={entries.filter(({ id }) => selection.has(id))}
          open={open}
          deselect={(id) => select(id, false)}
          isSelectingAll={isSelectingAll}
          selectAll={() => setSelectingAll(true)}
          done={() => {
            setSelection(undefined)
            tell({ words: text('library.bulk.done') })
            gone()
          }}
        />
      )}
      {actions.element}
      <div className={css.told} role="status">
        {status && <span>{status.words}</span>}
        {status?.undo && (
          <Button kind="quiet" onClick={status.undo}>
            {text('library.undo')}
          </Button>
        )}
      </div>
    </section>
  )
}
