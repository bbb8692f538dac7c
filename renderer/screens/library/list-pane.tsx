import { type ReactNode, useCallback, useEffect, useMemo, useRef, useState } from 'react'
import { flushSync } from 'react-dom'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useText } from '../../app/language/language.tsx'
import { lazyComponent } from '../../app/lazy-component.tsx'
import { usePreference } from '../../app/preferences-context.tsx'
import { Button } from '../../components/button.tsx'
import { countFilters, libraryDefaults } from '../../components/filters/filters.ts'
import { useWindowKey } from '../../components/hooks/use-window-key.ts'
import { Loading } from '../../components/loading.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { ListHeading } from '../../components/row.tsx'
import { type StatusMessage, useActions } from './actions.tsx'
import type { Chosen } from './bulk-bar.tsx'
import { ConversationList } from './conversation-list.tsx'
import { EmptyList } from './empty-states.tsx'
import css from './library.module.css'
import { useLibraryState } from './library-state.ts'
import { useList } from './list.tsx'
import { LibraryHead, OriginLink } from './list-head.tsx'
import { PassageLinks } from './passage-links.tsx'
import { useListSelection } from './use-list-selection.ts'

const bulkBar = lazyComponent(() => import('./bulk-bar.tsx'))
const screenful = 40

/** Milliseconds to show a status message, without and with undo. */
const statusTime = 5000
const undoTime = 15_000

interface ListPaneProps {
  readonly open: ConversationId | undefined
  /** The element that scrolls the pane, with whatever stands above it. */
  readonly scroller: HTMLElement
  /** Whether the list is the page, rather than a part of the sidebar. */
  readonly isPage: boolean
  /** Whether the library has any conversations. */
  readonly held: boolean
  /** Whether the arrow keys lead into the list, rather than scroll the page beside it. */
  readonly hasArrows: boolean
  /** Stands below the title. */
  readonly children?: ReactNode
}

/** The list with its head, its actions and its empty states. */
export function ListPane({ open, scroller, isPage, held, hasArrows, children }: ListPaneProps) {
  const text = useText()
  const [{ sidebarFolded }, prefer] = usePreference()
  const [{ filters, words, active }, change] = useLibraryState()
  const { origin, name, all, entries, isFound, minor, hasMore, isLoading, error, again, loadMore, handle } = useList()
  const field = useRef<HTMLInputElement>(null)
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
  const actions = useActions({ tell, gone })

  // On phones, refocus the list when the conversation closes.
  const before = useRef(open)
  useEffect(() => {
    if (before.current && hasArrows && document.activeElement === document.body) handle.current?.enter()
    before.current = open
  }, [open, hasArrows, handle])
  const setActive = useCallback((id: ConversationId) => change({ active: id }), [change])
  const unfold = useCallback(() => {
    if (sidebarFolded && !isPage) flushSync(() => prefer({ sidebarFolded: false }))
  }, [sidebarFolded, isPage, prefer])
  const [isFinding, setFinding] = useState(false)
  const toField = useCallback(() => {
    unfold()
    flushSync(() => setFinding(true))
    field.current?.focus()
  }, [unfold])
  useWindowKey('f', toField, !origin)
  // An open conversation has these keys for itself.
  const toList = useCallback(() => {
    unfold()
    handle.current?.enter()
  }, [unfold, handle])
  useWindowKey('j', toList, !open)
  useWindowKey('k', toList, !open)
  useWindowKey('ArrowDown', toList, hasArrows)
  useWindowKey('ArrowUp', toList, hasArrows)

  // When the focused row is removed, focus its neighbour. A deleted row can go before its dialog does.
  // biome-ignore lint/correctness/useExhaustiveDependencies: after each change of the list.
  useEffect(() => {
    if (!left.current || document.activeElement !== document.body) return
    left.current = false
    handle.current?.enter()
  }, [entries, actions.isAsking])

  // Bulk actions skip rows that the filters hide.
  const { selection, setSelection, select, selectRange } = useListSelection(entries, open)
  if (origin && selection) setSelection(undefined)
  const showTag = useCallback((tag: string) => change({ filters: { ...filters, tag: [tag] } }), [change, filters])

  // “Select all” also takes rows that are not loaded. Those stay selected only as long as the list is the same.
  const [counted, setCounted] = useState<{ name: string; items: readonly Chosen[] }>()
  const [startsWithAll, setStartsWithAll] = useState(false)
  const selected = useMemo((): Chosen[] => {
    const known = new Map((selection && counted?.name === name ? counted.items : []).map((one) => [one.id, one]))
    for (const { id, title, summary } of selection ? (entries ?? []) : [])
      known.set(id, { ...known.get(id), ...summary, id, title })
    return [...known.values()].filter(({ id }) => selection?.has(id))
  }, [counted, name, entries, selection])
  function setSelecting(on: boolean, withAll = false): void {
    setSelection(on ? new Set() : undefined)
    setCounted(undefined)
    setStartsWithAll(withAll)
  }

  // When folding has shortened the list, pages are loaded until it can scroll.
  useEffect(() => {
    if (entries && !error && !isLoading && hasMore && minor.count > 0 && entries.length < screenful) void loadMore()
  }, [entries, error, minor.count, hasMore, isLoading, loadMore])
  return (
    <section
      className={css.pane}
      aria-label={text('library.list')}
      data-origin={origin?.kind}
      data-selecting={selection !== undefined || undefined}
    >
      <header className={css.head}>
        {origin ? (
          <ListHeading name={<OriginLink />} />
        ) : (
          <LibraryHead
            isPage={isPage}
            isSelecting={selection !== undefined}
            toggleSelecting={() => setSelecting(!selection)}
            selectAll={() => setSelecting(true, true)}
            field={field}
            isFinding={isFinding}
            setFinding={(on) => (on ? toField() : setFinding(false))}
          />
        )}
      </header>
      {!origin && !selection && !isFinding && children}
      {!isFound && !origin && <PassageLinks filters={filters} />}
      {error && (
        <div className={css.notice}>
          <ErrorNotice error={error} again={again} />
        </div>
      )}
      {!entries && !error && <Loading />}
      {entries && entries.length > 0 && (
        <ConversationList
          key={`${origin?.kind} ${isFound}`}
          entries={entries}
          scroller={scroller}
          isPage={isPage}
          open={open}
          active={active}
          setActive={setActive}
          press={actions.press}
          onMenu={actions.openMenu}
          leave={toField}
          selection={selection}
          onSelect={select}
          onRange={origin ? undefined : selectRange}
          onTag={origin ? undefined : showTag}
        />
      )}
      {entries?.length === 0 && !error && minor.count === 0 && !isLoading && !origin && (
        <EmptyList
          held={held}
          words={isFound ? words.trim() : ''}
          filters={countFilters(filters, libraryDefaults)}
          clear={() => change({ filters: libraryDefaults })}
          showArchived={filters.archived === 'hidden' ? () => change({ filters: { ...filters, archived: 'both' } }) : undefined}
        />
      )}
      <footer className={css.bottom}>
        {minor.count > 0 && (
          <button type="button" className={css.folded} onClick={minor.toggle}>
            {text(minor.isShown ? 'library.minor.hide' : 'library.minor.show')}
          </button>
        )}
        {selection && entries && (
          <bulkBar.Part
            selected={selected}
            change={(items) => {
              setCounted({ name, items })
              setSelection((before) => before && new Set(items.map(({ id }) => id)))
            }}
            all={all}
            startsWithAll={startsWithAll}
            open={open}
            done={() => {
              setSelecting(false)
              gone()
            }}
          />
        )}
        <div className={css.told} role="status">
          {status && <span>{status.words}</span>}
          {status?.undo && (
            <Button kind="quiet" onClick={status.undo}>
              {text('library.undo')}
            </Button>
          )}
        </div>
      </footer>
      {actions.element}
    </section>
  )
}
