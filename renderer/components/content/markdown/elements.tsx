/** The interactive forms of footnotes and tables. */
import { useLayoutEffect, useRef, useState } from 'react'
import type { FootnoteProps, TableProps } from '../../../../node-core/view/kit.ts'
import { useText } from '../../../app/language/language.tsx'
import { lazyComponent } from '../../../app/lazy-component.tsx'

const FootnotePopover = lazyComponent(() => import('./footnote-popover.tsx')).Part

/** A footnote number. Few texts have one, so its popover is loaded on demand. */
export function Footnote({ label, children }: FootnoteProps) {
  const number = <sup>{label}</sup>
  if (!children) return number
  return (
    <FootnotePopover label={label} meanwhile={number}>
      {children}
    </FootnotePopover>
  )
}

/** A table wrapper that scrolls horizontally and is focusable when it overflows. */
export function TableBox({ dir, children }: TableProps) {
  const text = useText()
  const box = useRef<HTMLDivElement>(null)
  const [wide, setWide] = useState(false)
  useLayoutEffect(() => {
    const element = box.current
    if (!element) return
    const measure = () => setWide(element.scrollWidth > element.clientWidth + 1)
    const observer = new ResizeObserver(measure)
    observer.observe(element)
    return () => observer.disconnect()
  }, [])
  const scrollable = wide ? { tabIndex: 0, role: 'region', 'aria-label': text('content.table') } : {}
  return (
    <div ref={box} className="v-table" dir={dir} data-wide={wide || undefined} {...scrollable}>
      <table>{children}</table>
    </div>
  )
}
