import { type ReactNode, type Ref, useEffect, useImperativeHandle, useLayoutEffect, useMemo, useRef, useState } from 'react'
import { type CustomItemComponentProps, Virtualizer, type VirtualizerHandle } from 'virtua'
import { useNow } from '../../app/clock.tsx'
import { entryKey, useEntryState } from '../../app/entry-state.ts'
import { useText } from '../../app/language/language.tsx'
import { recentMap } from '../../app/recent-map.ts'
import { useRowFocus } from '../../components/hooks/use-row-focus.ts'
import type { PartSelection } from '../../components/social/parts/selection-bar.tsx'
import { type Hit, type SearchInput, usePassages } from '../../queries/library/search.ts'
import { groupHits, linesOf } from './hit-groups.ts'
import { Result } from './result.tsx'
import css from './search.module.css'

export interface ResultsHandle {
  /** Focuses the last active result, or the first. */
  enter(): void
}

interface ResultsProps {
  readonly hits: readonly Hit[]
  /** A new query starts at the top. */
  readonly input: SearchInput
  /** Whether no conversation has all the words. */
  readonly nearest: boolean
  /** Loads the next page, if there is one. */
  readonly more: (() => void) | undefined
  readonly loading: boolean
  readonly opened: () => void
  readonly leave: () => void
  /** Shown above the results, and scrolls with them. */
  readonly before: ReactNode
  /** Present while results are being selected. */
  readonly selection: PartSelection | undefined
  readonly ref: Ref<ResultsHandle>
}

/** Load more when this many rows remain. */
const prefetchRows = 15
const minute = 60_000
/** Scroll offsets by history entry and query. Outside React state to avoid re-rendering. */
const offsets = recentMap<number>(200)
interface ResultsState {
  readonly name: string
  readonly active: string | undefined
  readonly expanded: readonly string[]
}

/** Keyboard-navigable results, restored on Back. */
export function Results({ hits, input, nearest, more, loading, opened, leave, before, selection, ref }: ResultsProps) {
  const text = useText()
  const now = useNow(minute)
  const name = JSON.stringify(input)
  const [kept, keep] = useEntryState<ResultsState>('results', { name, active: undefined, expanded: [] })
  const place: ResultsState = kept.name === name ? kept : { name, active: undefined, expanded: [] }
  const entry = useRef(entryKey()).current
  const scroller = useRef<HTMLDivElement>(null)
  const virtual = useRef<VirtualizerHandle>(null)
  const opens = hits.flatMap(({ conversation }) =>
    conversation && place.expanded.includes(conversation.id) ? conversation.id : [],
  )
  const passages = usePassages(input, [...new Set(opens)])
  const found = useMemo(() => groupHits([...hits, ...passages]), [hits, passages])
  const lines = useMemo(() => linesOf(found, place.expanded), [found, place.expanded])
  const at = Math.max(
    0,
    lines.findIndex(({ key }) => key === place.active),
  )
  // Moves past the last row, applied when more rows load.
  const owed = useRef(0)
  const { moveTo, openEarly } = useRowFocus(scroller)

  const header = useRef<HTMLDivElement>(null)
  const [headerHeight, setHeaderHeight] = useState(0)
  useLayoutEffect(() => {
    const observer = new ResizeObserver(() => setHeaderHeight(header.current?.offsetHeight ?? 0))
    if (header.current) observer.observe(header.current)
    return () => observer.disconnect()
  }, [])

  // Restore focus on returning to this screen.
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs only on mount.
  useEffect(() => {
    if (place.active !== undefined && document.activeElement === document.body) moveTo(`[data-line="${at}"]`)
  }, [])
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs only when the query changes.
  useEffect(() => {
    owed.current = 0
    virtual.current?.scrollTo(offsets.get(`${entry} ${name}`) ?? 0)
  }, [name])

  const focusAt = (index: number) => {
    const line = lines[index]
    owed.current = 0
    if (!line) return
    keep({ ...place, active: line.key })
    virtual.current?.scrollToIndex(index, { align: 'nearest' })
    moveTo(`[data-line="${index}"]`)
  }
  useImperativeHandle(ref, () => ({ enter: () => focusAt(at) }))

  /** Moves by `steps` plus pending moves. Any excess waits for the next page. */
  const goBy = (steps: number) => {
    const to = at + owed.current + steps
    const last = lines.length - 1
    focusAt(Math.min(to, last))
    if (to > last && more) {
      owed.current = to - last
      more()
    }
  }
  // A layout effect, so pending moves apply before the next key press.
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs when rows load.
  useLayoutEffect(() => {
    if (owed.current === 0) return
    const focused = document.activeElement
    if (focused === document.body || scroller.current?.contains(focused)) goBy(0)
    else owed.current = 0
  }, [lines])
  const up = () => (at + owed.current === 0 ? leave() : goBy(-1))
  const onKeyDown = (event: React.KeyboardEvent) => {
    if (event.target instanceof Node && header.current?.contains(event.target)) return
    if (openEarly(event, `[data-line="${at}"]`)) return event.preventDefault()
    if (event.ctrlKey || event.metaKey || event.altKey || event.nativeEvent.isComposing) return
    if (event.key === 'ArrowDown' || event.key === 'j') goBy(1)
    else if (event.key === 'ArrowUp' || event.key === 'k') up()
    else if (event.key === 'Home') focusAt(0)
    else if (event.key === 'End') focusAt(lines.length - 1)
    else if (event.key === 'Escape') leave()
    else return
    event.preventDefault()
  }
  const expand = (key: string) =>
    keep({
      ...place,
      expanded: place.expanded.includes(key) ? place.expanded.filter((one) => one !== key) : [...place.expanded, key],
    })

  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: handles key events from child links.
    <div className={css.results} ref={scroller} tabIndex={-1} onKeyDown={onKeyDown}>
      <div className={css.column}>
        <div ref={header}>{before}</div>
        <Virtualizer
          startMargin={headerHeight}
          ref={virtual}
          scrollRef={scroller}
          as={List}
          item={Item}
          data={lines}
          itemSize={110}
          keepMounted={[at]}
          onScroll={(offset) => {
            offsets.set(`${entry} ${name}`, offset)
            const handle = virtual.current
            if (handle && handle.findItemIndex(offset + handle.viewportSize) > lines.length - prefetchRows) more?.()
          }}
        >
          {(line, index) => (
            <Result
              key={line.key}
              line={line}
              at={index}
              isPartial={Boolean(line.found.nearest) && (!nearest || Boolean(before))}
              now={now}
              active={index === at}
              expanded={place.expanded.includes(line.found.key)}
              expand={expand}
              onFocus={() => {
                if (line.key === place.active) return
                owed.current = 0
                keep({ ...place, active: line.key })
              }}
              opened={opened}
              selection={selection}
            />
          )}
        </Virtualizer>
        {loading && <p className={css.foot}>{text('app.loading')}</p>}
      </div>
    </div>
  )
}

const List = ({ ref, ...rest }: React.ComponentProps<'div'>) => (
  <ul {...(rest as object)} ref={ref as never} className={css.list} />
)
const Item = ({ ref, children, style }: CustomItemComponentProps) => (
  <li ref={ref as never} style={style} className={css.item}>
    {children}
  </li>
)
