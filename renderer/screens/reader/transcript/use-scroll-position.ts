import { type RefObject, useCallback, useEffect, useLayoutEffect, useRef, useState } from 'react'
import type { VirtualizerHandle } from 'virtua'
import { useSearchParams } from 'wouter'
import { pagesAround, type UnitSource } from '../../../queries/library/units.ts'
import { eachFrame } from './each-frame.ts'
import { currentEntryKey, type Position, savePosition, scrollAnchor } from './positions.ts'
import type { TopIndex } from './top-index.ts'

/** Debounce loading after jumps of more than this many screens, as when dragging the scrollbar. */
const jumpScreens = 1.5
const debounceMs = 80
/** The node is told the position once scrolling has rested for this long. */
const storeAfterMs = 400
/** Looking at a starred passage keeps the reading position, until the user has moved this many units from it. */
const glanceUnits = 20
/** Pixel offset used to determine the top unit. */
const edge = 72
/** A restored position is held until no height has changed for this many frames. */
const calmFrames = 30

/** Tells the node where the user reads. `index` is null above the first unit. */
export type StorePlace = (place: { index: number | null; above: number }) => void

/** Tracks scrolling to load pages, update the top unit and save the position. */
export function useScrollPosition(options: {
  path: UnitSource
  total: number | undefined
  virtual: RefObject<VirtualizerHandle | null>
  scroller: RefObject<HTMLElement | null>
  top: TopIndex
  /** The saved position to restore. */
  position: Position | undefined
  start: number
  store: StorePlace | undefined
}) {
  const { path, total, virtual, scroller, top, position, start, store } = options
  const [pages, setPages] = useState<readonly number[]>(() => pagesAround(position?.index ?? start, position?.index ?? start))
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined)
  const last = useRef(0)

  const look = useCallback(() => {
    const at = virtual.current
    if (!at || total === undefined) return
    const { scrollOffset, viewportSize } = at
    top.set(at.findItemIndex(scrollOffset + edge))
    const wanted = pagesAround(at.findItemIndex(scrollOffset), at.findItemIndex(scrollOffset + viewportSize), total)
    // A page that has left the view may stay, so that the transcript renders again only for a new one.
    setPages((before) => (wanted.every((page) => before.includes(page)) ? before : wanted))
  }, [virtual, top, total])

  const onScroll = useCallback(
    (offset: number) => {
      clearTimeout(timer.current)
      const far = Math.abs(offset - last.current) > jumpScreens * (virtual.current?.viewportSize ?? 0)
      last.current = offset
      if (far) timer.current = setTimeout(look, debounceMs)
      else look()
    },
    [look, virtual],
  )
  useEffect(() => () => clearTimeout(timer.current), [])

  const ready = total !== undefined && total > 0
  const restored = useRef(false)
  useLayoutEffect(() => {
    if (!ready || restored.current) return
    restored.current = true
    if (position && virtual.current && scroller.current) restore(virtual.current, scroller.current, position)
  }, [ready, position, virtual, scroller])

  // Real heights differ from estimates, so the viewport may need another page.
  useEffect(look)
  // Folded steps have no height, so measuring them brings later rows into view without a scroll or a render.
  useEffect(() => {
    const feed = ready && scroller.current?.querySelector('[role="feed"]')
    if (!feed) return
    const watch = new ResizeObserver(() => {
      clearTimeout(timer.current)
      timer.current = setTimeout(look, debounceMs)
    })
    watch.observe(feed)
    return () => watch.disconnect()
  }, [ready, scroller, look])

  const [search] = useSearchParams()
  const glanceAt = useRef(search.has('starred') ? start : undefined)
  useLayoutEffect(() => {
    if (!ready) return
    const entry = currentEntryKey(path)
    const handle = virtual.current
    const box = scroller.current
    let unsent: ReturnType<typeof setTimeout> | undefined
    const keep = () => {
      if (!handle || !box) return
      const place = scrollAnchor(handle, box, marginOf(box), total ?? 0)
      if (glanceAt.current !== undefined && Math.abs(place.index - glanceAt.current) < glanceUnits) return
      glanceAt.current = undefined
      savePosition(path, entry, { ...place, cache: handle.cache, total: total ?? 0 })
      if (unsent === undefined) return
      clearTimeout(unsent)
      unsent = undefined
      store?.({ index: place.index < 0 ? null : place.index, above: Math.round(place.above) })
    }
    const scrolled = () => {
      clearTimeout(unsent)
      unsent = setTimeout(keep, storeAfterMs)
    }
    box?.addEventListener('scroll', scrolled, { passive: true })
    // Effect cleanup does not run on reload or when a background tab is killed.
    const hidden = () => {
      if (document.visibilityState === 'hidden') keep()
    }
    window.addEventListener('pagehide', keep)
    document.addEventListener('visibilitychange', hidden)
    return () => {
      box?.removeEventListener('scroll', scrolled)
      clearTimeout(unsent)
      window.removeEventListener('pagehide', keep)
      document.removeEventListener('visibilitychange', hidden)
      keep()
    }
  }, [ready, total, path, virtual, scroller, store])

  return { pages, setPages, onScroll, look }
}

/** Scrolls to the position, and again when the header or a row changes its height. The list itself does that for only 150 ms. */
function restore(list: VirtualizerHandle, box: HTMLElement, { index, above }: Position): void {
  if (index < 0) return void box.scrollTo({ top: above })
  list.scrollToIndex(index, { align: 'start', offset: above })
  let [height, calm] = [box.scrollHeight, 0]
  eachFrame(box, () => {
    // The list scrolls only once it has measured its viewport.
    if (list.viewportSize === 0) return calm++ < calmFrames
    const top = marginOf(box) + list.getItemOffset(index) + above
    // If no height has changed, something else has scrolled away.
    if (box.scrollHeight === height) return Math.abs(box.scrollTop - top) <= 2 && calm++ < calmFrames
    box.scrollTop = top
    height = box.scrollHeight
    calm = 0
    return true
  })
}

/** The header's height. */
const marginOf = (box: HTMLElement): number => box.querySelector<HTMLElement>('[data-head]')?.offsetHeight ?? 0
