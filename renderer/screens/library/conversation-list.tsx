import { Fragment, useEffect, useImperativeHandle, useMemo, useRef, useState } from 'react'
import { useIntl } from 'react-intl'
import { type CacheSnapshot, type CustomItemComponentProps, Virtualizer, type VirtualizerHandle } from 'virtua'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useNow } from '../../app/clock.tsx'
import { useText } from '../../app/language/language.tsx'
import { recentMap } from '../../app/recent-map.ts'
import { useDeferredRows } from '../../components/deferred.tsx'
import { useRowFocus } from '../../components/hooks/use-row-focus.ts'
import type { Entry } from './entries.ts'
import { firstDayOf, type Row, rowsOf } from './groups.ts'
import css from './library.module.css'
import { useList } from './list.tsx'
import { openFrom } from './list-origin.ts'
import { ConversationRow } from './row.tsx'
import { useSpanName } from './span-name.ts'
import { useListEdges } from './use-list-edges.ts'

/** In-memory scroll positions by list name. */
const scrollPositions = recentMap<{ offset: number; cache: CacheSnapshot; rows: number }>(20)
/** Load more when this many rows remain. */
const prefetchRows = 20
/** A row's usual height in pixels. */
const rowHeights = { page: 62, sidebar: 30 }
/** The height of the date that stays above the rows. */
const stuckHeight = 28

interface ListProps {
  readonly entries: readonly Entry[]
  readonly scroller: HTMLElement
  /** Whether the list is the page, rather than a part of the sidebar. */
  readonly isPage: boolean
  readonly open: ConversationId | undefined
  readonly active: ConversationId | undefined
  readonly setActive: (id: ConversationId) => void
  /** Handles a row shortcut and returns whether it did. */
  readonly press: (key: string, entry: Entry) => boolean
  readonly selection: ReadonlySet<ConversationId> | undefined
  readonly onSelect: (id: ConversationId, on: boolean) => void
  readonly onRange: ((id: ConversationId) => void) | undefined
  readonly onTag: ((tag: string) => void) | undefined
  readonly onMenu: (entry: Entry, button: HTMLElement) => void
  /** Called on moving up from the first row. */
  readonly leave: () => void
}

/** A virtualized conversation list with date headings and keyboard navigation. */
export function ConversationList(props: ListProps) {
  const { entries, scroller, open, active, setActive, isPage } = props
  const Heading = isPage ? 'h2' : 'h3'
  const rowHeight = isPage ? rowHeights.page : rowHeights.sidebar
  const { origin, name, isFound, loadMore, isLoadingMore, handle } = useList()
  const grouped = !isFound
  const now = useNow(60_000)
  const { locale } = useIntl()
  const text = useText()
  const spanName = useSpanName(now)
  const list = useRef<HTMLDivElement>(null)
  const scrollRef = useRef(scroller)
  const edges = useListEdges(list, scroller)
  const virtual = useRef<VirtualizerHandle>(null)
  const [top, setTop] = useState(0)
  const rows = useMemo(
    (): Row<Entry>[] =>
      grouped ? rowsOf(entries, now, firstDayOf(locale)) : entries.map((item, at) => ({ kind: 'item', item, at })),
    [entries, grouped, now, locale],
  )
  const rowOf = useMemo(() => new Map(rows.flatMap((row, at) => (row.kind === 'item' ? [[row.item.id, at]] : []))), [rows])
  // If the active row is removed, its neighbour becomes active.
  const lastAt = useRef(0)
  const current = active !== undefined && rowOf.has(active) ? active : entries[Math.min(lastAt.current, entries.length - 1)]?.id
  const activeRow = current === undefined ? -1 : (rowOf.get(current) ?? -1)
  useEffect(() => {
    const row = rows[activeRow]
    if (row?.kind === 'item' && row.item.id === active) lastAt.current = row.at
  }, [rows, activeRow, active])

  // Restore the scroll position, or start a different list at its top.
  const shownName = useRef<string>(undefined)
  useEffect(() => {
    if (shownName.current === name || edges.start === 0) return
    scroller.scrollTop = scrollPositions.get(name)?.offset ?? Math.min(scroller.scrollTop, edges.start - edges.head)
    shownName.current = name
  }, [name, scroller, edges])

  /** Scrolls as little as possible. The virtualizer's own `nearest` would leave the row behind the pane's head or foot. */
  const reveal = (id: ConversationId) => {
    const [row, view] = [rowOf.get(id), virtual.current]
    if (row === undefined || !view) return
    // Keep the first row's heading visible.
    const at = row <= 1 ? 0 : row
    const above = edges.head + (grouped && at > 0 ? stuckHeight : 0)
    const topOf = (index: number) => edges.start + view.getItemOffset(index) - scroller.scrollTop
    if (topOf(at) < above) view.scrollToIndex(at, { offset: -above })
    else if (topOf(row) + view.getItemSize(row) > scroller.clientHeight - edges.foot)
      view.scrollToIndex(row, { align: 'end', offset: edges.foot })
  }
  const isOpenListed = open !== undefined && rowOf.has(open) && edges.start > 0
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs when another conversation is open.
  useEffect(() => {
    if (!isOpenListed) return
    if (open !== active) setActive(open)
    reveal(open)
  }, [open, isOpenListed])

  const onScroll = (offset: number) => {
    const view = virtual.current
    if (!view) return
    scrollPositions.set(name, { offset, cache: view.cache, rows: rows.length })
    setTop(view.findItemIndex(offset + edges.head))
    if (view.findItemIndex(offset + view.viewportSize) > rows.length - prefetchRows) void loadMore()
  }
  const { moveTo, openEarly } = useRowFocus(list)
  const { room, fill } = useDeferredRows()
  const goTo = (entry: Entry | undefined) => {
    if (!entry) return
    // Render now, since the next key may target this row.
    fill()
    setActive(entry.id)
    reveal(entry.id)
    moveTo(`[data-conversation="${entry.id}"]`)
  }

  useImperativeHandle(handle, () => ({
    enter: () => goTo(entries.find(({ id }) => id === current)),
    visible: () => {
      const row = rows[Math.min(top + 1, rows.length - 1)]
      return row?.kind === 'item' ? row.at : 0
    },
  }))

  const toEnd = useRef(0)
  const goToEnd = async () => {
    const run = ++toEnd.current
    while (run === toEnd.current && (await loadMore()));
    if (run === toEnd.current) setEnd((count) => count + 1)
  }
  // Render the last page before focusing its last row.
  const [end, setEnd] = useState(0)
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs once per jump to the end.
  useEffect(() => {
    if (end > 0) goTo(entries.at(-1))
  }, [end])

  const onKeyDown = (event: React.KeyboardEvent) => {
    if (openEarly(event, `[data-conversation="${current}"]`)) return event.preventDefault()
    if (event.ctrlKey || event.metaKey || event.altKey || event.nativeEvent.isComposing) return
    const row = rows[activeRow]
    if (row?.kind !== 'item') return
    toEnd.current++
    if (event.key === 'ArrowDown' || event.key === 'j') goTo(entries[row.at + 1])
    else if (event.key === 'ArrowUp' || event.key === 'k') row.at === 0 ? props.leave() : goTo(entries[row.at - 1])
    else if (event.key === 'PageDown') goTo(entries[Math.min(entries.length - 1, row.at + pageOf(virtual.current, rowHeight))])
    else if (event.key === 'PageUp') goTo(entries[Math.max(0, row.at - pageOf(virtual.current, rowHeight))])
    else if (event.key === 'Home') goTo(entries[0])
    else if (event.key === 'End') void goToEnd()
    else if (!props.press(event.key, row.item)) return
    event.preventDefault()
  }

  const head = grouped ? rows.slice(0, top + 1).findLast((row) => row.kind === 'heading') : undefined
  const place = scrollPositions.get(name)
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: handles key events from child links.
    <div className={css.list} ref={list} tabIndex={-1} onKeyDown={onKeyDown} onClickCapture={() => openFrom(origin)}>
      {head?.kind === 'heading' && top > 0 && (
        <div className={css.stuck} style={{ insetBlockStart: edges.head }} aria-hidden>
          <div>{spanName(head.span)}</div>
        </div>
      )}
      <Virtualizer
        ref={virtual}
        scrollRef={scrollRef}
        as={List}
        item={Item}
        data={rows}
        itemSize={rowHeight}
        startMargin={edges.start}
        keepMounted={activeRow >= 0 ? [activeRow] : []}
        onScroll={onScroll}
        {...(place?.rows === rows.length && shownName.current === undefined && { cache: place.cache })}
      >
        {(row, at) =>
          row.kind === 'heading' ? (
            <Heading key={`${row.span.of}${row.span.of === 'month' ? row.span.month : ''}`} className={css.group}>
              {spanName(row.span)}
            </Heading>
          ) : room ? (
            <Fragment key={row.item.id}>{room(virtual.current?.getItemSize(at))}</Fragment>
          ) : (
            <ConversationRow
              key={row.item.id}
              entry={row.item}
              now={now}
              grouped={grouped && !row.item.isPinned}
              large={isPage}
              open={row.item.id === open}
              active={row.item.id === current}
              onActive={setActive}
              onMenu={props.onMenu}
              selected={props.selection?.has(row.item.id)}
              onSelect={props.onSelect}
              onRange={props.onRange}
              onTag={props.onTag}
            />
          )
        }
      </Virtualizer>
      {isLoadingMore && <p className={css.foot}>{text('app.loading')}</p>}
      <p className="visually-hidden" role="status">
        {end > 0 ? text('library.at-end', { count: entries.length }) : ''}
      </p>
    </div>
  )
}

/** Rows per viewport. */
const pageOf = (virtual: VirtualizerHandle | null, rowHeight: number): number =>
  Math.max(1, Math.floor((virtual?.viewportSize ?? 600) / rowHeight) - 1)

const List = ({ ref, ...rest }: React.ComponentProps<'div'>) => (
  <ul {...(rest as object)} ref={ref as never} className={css.rows} />
)
const Item = ({ ref, children, style }: CustomItemComponentProps) => (
  <li ref={ref as never} style={style} className={css.item}>
    {children}
  </li>
)
