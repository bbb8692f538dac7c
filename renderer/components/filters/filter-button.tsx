import { SlidersHorizontal } from 'lucide-react'
import { useRef, useState } from 'react'
import { useText } from '../../app/language/language.tsx'
import { lazyComponent } from '../../app/lazy-component.tsx'
import type { FilterPopoverProps } from './filter-popover.tsx'
import css from './filters.module.css'
import { countFilters } from './filters.ts'

const popover = lazyComponent(() => import('./filter-popover.tsx'))
/** Preloads the popover. */
export const preloadFilters = popover.begin

/** Opens the filters and shows how many are active. */
export function FilterButton(props: Omit<FilterPopoverProps, 'button' | 'open' | 'setOpen'>) {
  const text = useText()
  const button = useRef<HTMLButtonElement>(null)
  const [open, setOpen] = useState(false)
  // Stays mounted after first use, so it can restore focus on close.
  const [used, setUsed] = useState(false)
  const count = countFilters(props.filters, props.defaults)
  return (
    <>
      <button
        ref={button}
        type="button"
        className={css.open}
        data-holds={count > 0 || undefined}
        aria-haspopup="dialog"
        aria-expanded={open}
        onClick={() => {
          setUsed(true)
          setOpen(!open)
        }}
      >
        <SlidersHorizontal size={16} aria-hidden />
        <span>{props.label}</span>
        {count > 0 && <span className={css.count}>{text('library.filter.holding', { count })}</span>}
      </button>
      {used && <popover.Part {...props} button={button} open={open} setOpen={setOpen} />}
    </>
  )
}
