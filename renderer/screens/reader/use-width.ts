import { type RefObject, useLayoutEffect, useState } from 'react'

/** The next reader starts with the last one's width, so that its text is laid out once. */
let lastWidth = 0

/** The width of the reader's frame, in rem. */
export function useWidth(element: RefObject<HTMLElement | null>): number {
  const [width, setWidth] = useState(lastWidth)
  useLayoutEffect(() => {
    const box = element.current
    if (!box) return
    const rem = Number.parseFloat(getComputedStyle(document.documentElement).fontSize)
    const measure = () => {
      lastWidth = Math.floor(box.clientWidth / rem)
      setWidth(lastWidth)
    }
    if (lastWidth === 0) measure()
    const watch = new ResizeObserver(measure)
    watch.observe(box)
    return () => watch.disconnect()
  }, [element])
  return width
}
