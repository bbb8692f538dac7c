import {
  type ComponentProps,
  createContext,
  type ReactElement,
  type ReactNode,
  useContext,
  useLayoutEffect,
  useMemo,
  useRef,
  useState,
} from 'react'
import { type CustomContainerComponentProps, Virtualizer } from 'virtua'
import { useText } from '../../app/language/language.tsx'
import { recentMap } from '../../app/recent-map.ts'
import { useAfterText } from './after-text.ts'
import css from './reader.module.css'
import type { Reading } from './transcript/use-reading.ts'
import { onTranscriptKey, type TranscriptKeys } from './use-keys.ts'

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
  reading: Reading
  keys: TranscriptKeys
  head: ReactNode
  below: ReactNode
  /** Rows that stay mounted while they are out of view. */
  keep: readonly (number | undefined)[]
  children: (index: number) => ReactNode
}) {
  const { reading, keys, head, below, children } = props
  const { virtual, scroller, total, cache } = reading
  const keep = [...reading.keep, ...props.keep].flatMap((index) => (index !== undefined && index < total ? index : []))
  const text = useText()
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
      onKeyDown={(event) => onTranscriptKey(event, keys)}
    >
      <div ref={above} data-head className={css.above}>
        {head}
      </div>
      <Busy value={reading.units.total === undefined}>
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
            onScroll={reading.place.onScroll}
            {...(cache ? { cache } : {})}
          >
            {rowAt}
          </Virtualizer>
        )}
      </Busy>
      <div className={css.below}>{below}</div>
    </div>
  )
}
