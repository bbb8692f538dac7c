import {
  type ComponentProps,
  createContext,
  type ReactNode,
  type RefObject,
  useContext,
  useLayoutEffect,
  useRef,
  useState,
} from 'react'
import { type CacheSnapshot, type CustomContainerComponentProps, Virtualizer, type VirtualizerHandle } from 'virtua'
import { useText } from '../../app/language.tsx'
import { useDeferredRows } from '../../components/deferred.tsx'
import css from './reader.module.css'

/** Pixels of a unit that was not measured yet. Left to itself the list guesses 40, and draws two screens of them at first. */
const usualHeight = 96

const Busy = createContext(false)

/** The units are a feed: a list that grows while it is read. */
function FeedBox({ children, style, ref }: CustomContainerComponentProps & { ref?: ComponentProps<'div'>['ref'] }) {
  const text = useText()
  const busy = useContext(Busy)
  return (
    <div ref={ref} style={style} role="feed" aria-busy={busy} aria-label={text('reader.feed')}>
      {children}
    </div>
  )
}

/** Everything of the conversation that scrolls; of its units only those around the screen are in the document. */
export function Feed(props: {
  virtual: RefObject<VirtualizerHandle | null>
  scroller: RefObject<HTMLDivElement | null>
  head: ReactNode
  total: number
  busy: boolean
  cache: CacheSnapshot | undefined
  keep: readonly number[]
  /** The index of the unit that it opens at; -1 at its head. */
  opensAt: number
  onScroll: (offset: number) => void
  onKeyDown: ComponentProps<'div'>['onKeyDown']
  children: (index: number) => ReactNode
}) {
  const { virtual, scroller, head, total, busy, cache, keep, opensAt, onScroll, onKeyDown, children } = props
  const text = useText()
  const above = useRef<HTMLDivElement>(null)
  const [margin, setMargin] = useState(0)
  const { room } = useDeferredRows()
  // What stands below the place that it opens at cannot move that by coming later, unless there is too little of it to scroll.
  const nearEnd = opensAt >= 0 && (total - opensAt) * usualHeight < innerHeight
  const canWait = (index: number) => !nearEnd && index > opensAt && !keep.includes(index)
  useLayoutEffect(() => {
    const element = above.current
    if (!element) return
    const measure = () => setMargin(element.offsetHeight)
    measure()
    const watch = new ResizeObserver(measure)
    watch.observe(element)
    return () => watch.disconnect()
  }, [])
  return (
    // biome-ignore lint/a11y/useSemanticElements: a fieldset is for fields
    <div
      ref={scroller}
      className={css.scroll}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reached by keys
      tabIndex={0}
      role="group"
      aria-label={text('reader.feed')}
      onKeyDown={onKeyDown}
    >
      <div ref={above} data-head className={css.above}>
        {head}
      </div>
      <Busy value={busy}>
        {total > 0 && (
          <Virtualizer
            ref={virtual}
            scrollRef={scroller}
            as={FeedBox}
            data={{ length: total }}
            itemSize={usualHeight}
            startMargin={margin}
            keepMounted={keep}
            onScroll={onScroll}
            {...(cache ? { cache } : {})}
          >
            {(_: unknown, index: number) => (
              <div key={index} className={css.place}>
                {room && canWait(index) ? room(virtual.current?.getItemSize(index)) : children(index)}
              </div>
            )}
          </Virtualizer>
        )}
      </Busy>
      <div className={css.below} />
    </div>
  )
}
