import { type RefObject, useLayoutEffect, useState } from 'react'

/** In pixels: where the rows start in their scroller, and how much of it the pane's fixed head and foot cover. */
interface Edges {
  readonly start: number
  readonly head: number
  readonly foot: number
}

const coveredBy = (part: Element | null | undefined): number =>
  part instanceof HTMLElement && getComputedStyle(part).position === 'sticky' ? part.offsetHeight : 0

/** Follows the edges of a list that shares its scroller with what stands above it. */
export function useListEdges(list: RefObject<HTMLElement | null>, scroller: HTMLElement): Edges {
  const [edges, setEdges] = useState<Edges>({ start: 0, head: 0, foot: 0 })
  useLayoutEffect(() => {
    const rows = list.current
    const pane = rows?.parentElement
    if (!rows || !pane) return
    const measure = () => {
      const next = {
        start: Math.round(rows.getBoundingClientRect().top - scroller.getBoundingClientRect().top + scroller.scrollTop),
        head: coveredBy(pane.firstElementChild),
        foot: coveredBy(pane.querySelector(':scope > footer')),
      }
      setEdges((now) => (now.start === next.start && now.head === next.head && now.foot === next.foot ? now : next))
    }
    measure()
    const watch = new ResizeObserver(measure)
    for (const part of [...scroller.children, ...pane.children]) watch.observe(part)
    return () => watch.disconnect()
  }, [list, scroller])
  return edges
}
