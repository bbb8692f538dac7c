/** The interactive forms of footnotes and tables. */
import { Popover, PopoverDisclosure, PopoverProvider } from '@ariakit/react'
import { useLayoutEffect, useRef, useState } from 'react'
import type { FootnoteProps, TableProps } from '../../../../node-core/view/kit.ts'
import { useText } from '../../../app/language/language.tsx'

/** A footnote number with a popover. */
export function Footnote({ label, children }: FootnoteProps) {
  const text = useText()
  if (!children) return <sup>{label}</sup>
  return (
    <PopoverProvider>
      <sup>
        <PopoverDisclosure className="v-reference" aria-label={text('content.footnote', { label })}>
          {label}
        </PopoverDisclosure>
      </sup>
      <Popover className="v-popover" gutter={4} portal aria-label={text('content.footnote', { label })}>
        {children}
      </Popover>
    </PopoverProvider>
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
