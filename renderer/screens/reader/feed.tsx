import {
  type ComponentProps,
  createContext,
  type ReactElement,
  type ReactNode,
  type RefObject,
  useContext,
  useLayoutEffect,
  useMemo,
  useRef,
  useState,
} from 'react'
import { type CacheSnapshot, type CustomContainerComponentProps, Virtualizer, type VirtualizerHandle } from 'virtua'
import { useText } from '../../app/language/language.tsx'
import { recentMap } from '../../app/recent-map.ts'
import { Related } from '../../components/related.tsx'
import { useAfterText } from './after-text.ts'
import { useReaderConversation } from './conversation-context.ts'
import css from './reader.module.css'

/** Estimated row height in pixels. The default of 40 would render two screenfuls initially. */
const usualHeight = 96
const keptRows = 500

const Busy = createContext(false)

/** An ARIA feed, since units load during scrolling. Its rows keep their pointer events, which virtua turns off during a scroll. */
function FeedBox({ children, style, ref }: CustomContainerComponentProps & { ref?: ComponentProps<'div'>['ref'] }) {
  const text = useText()
  const busy = useContext(Busy)
  return (
    <div ref={ref} style={{ ...style, pointerEvents: undefined }} role="feed" aria-busy={busy} aria-label={text('reader.feed')}>
      {children}
    </div>
  )
}

/** The conversation's virtualized scroll area. */
export function Feed(props: {
  virtual: RefObject<VirtualizerHandle | null>
  scroller: RefObject<HTMLDivElement | null>
  head: ReactNode
  /** Whether Related follows the text, because it does not stand beside it. */
  hasRelated: boolean
  total: number
  busy: boolean
  cache: CacheSnapshot | undefined
  keep: readonly number[]
  onScroll: (offset: number) => void
  onKeyDown: ComponentProps<'div'>['onKeyDown']
  children: (index: number) => ReactNode
}) {
  const { virtual, scroller, head, total, busy, cache, keep, onScroll, onKeyDown, children } = props
  const text = useText()
  const conversation = useReaderConversation()
  const isAfterText = useAfterText()
  // The virtualizer asks for every row at each step of a scroll. React skips a row whose element is the same.
  const rowAt = useMemo(() => {
    const made = recentMap<ReactElement>(keptRows)
    return (_: unknown, index: number) => {
      const row = made.get(`${index}`) ?? (
        <div key={index} className={css.place}>
          {children(index)}
        </div>
      )
      made.set(`${index}`, row)
      return row
    }
  }, [children])
  const above = useRef<HTMLDivElement>(null)
  const [margin, setMargin] = useState(0)
  useLayoutEffect(() => {
    const element = above.current
    if (!element) return
    let height = element.offsetHeight
    setMargin(height)
    const watch = new ResizeObserver(() => {
      // What is being read stays in place when the head grows out of view, as it does with a new note.
      const box = element.parentElement
      if (box && box.scrollTop > height) box.scrollTop += element.offsetHeight - height
      height = element.offsetHeight
      setMargin(height)
    })
    watch.observe(element)
    return () => watch.disconnect()
  }, [])
  return (
    // biome-ignore lint/a11y/useSemanticElements: this group is not a form fieldset
    <div
      ref={scroller}
      className={css.scroll}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: scrollable regions must be focusable
      tabIndex={0}
      role="group"
      data-text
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
            bufferSize={isAfterText ? 200 : 0}
            keepMounted={keep}
            onScroll={onScroll}
            {...(cache ? { cache } : {})}
          >
            {rowAt}
          </Virtualizer>
        )}
      </Busy>
      <div className={css.below}>{props.hasRelated && <Related conversation={conversation} />}</div>
    </div>
  )
}
