import { ChevronRight, type LucideIcon } from 'lucide-react'
import type { ReactNode } from 'react'
import { useEntryState } from '../../../app/entry-state.ts'
import css from './fold.module.css'

export interface FoldProps {
  /** Unique per screen. Keys the open state. */
  id: string
  icon: LucideIcon
  title: string
  /** One-line preview. */
  summary?: string | undefined
  failed?: boolean | undefined
  /** Called only while open. */
  children: () => ReactNode
}

/** A collapsible section. */
export function Fold({ id, icon: Icon, title, summary, failed = false, children }: FoldProps) {
  const [open, setOpen] = useEntryState(`${id} open`, false)
  return (
    <details className={css.fold} open={open} onToggle={(event) => setOpen(event.currentTarget.open)} data-failed={failed}>
      <summary className={css.line}>
        <ChevronRight className={css.arrow} size={16} strokeWidth={1.75} aria-hidden />
        <Icon size={16} strokeWidth={1.75} aria-hidden />
        <span className={css.title} dir="auto">
          {title}
        </span>
        {summary && (
          <span className={css.summary} dir="auto">
            {summary}
          </span>
        )}
      </summary>
      {open && <div className={css.inside}>{children()}</div>}
    </details>
  )
}
