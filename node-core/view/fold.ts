import type { LucideIcon } from 'lucide-react'
import { createElement as h, type ReactNode, type SyntheticEvent } from 'react'
import { useKit } from './kit.ts'

interface FoldProps {
  /** Unique per screen. Keys the open state. */
  id: string
  icon?: LucideIcon
  title: string
  /** One-line preview. */
  summary?: string | undefined
  /** Shown at the end of the line. */
  badge?: ReactNode
  failed?: boolean | undefined
  startsOpen?: boolean
  /** In the app, called only while open. */
  inside: () => ReactNode
}

/** A collapsible section. */
export function Fold({ id, icon, title, summary, badge, failed, startsOpen = false, inside }: FoldProps): ReactNode {
  const [open, setOpen] = useKit().useOpen(`${id} open`, startsOpen)
  const onToggle = ({ target, currentTarget }: SyntheticEvent<HTMLDetailsElement & { open?: boolean }>): void => {
    if (target === currentTarget) setOpen?.(currentTarget.open === true)
  }
  return h(
    'details',
    { 'className': 'v-fold', open, onToggle, 'data-failed': failed || undefined },
    h(
      'summary',
      { className: 'v-line' },
      icon && h(icon, { 'size': 16, 'strokeWidth': 1.75, 'aria-hidden': true }),
      h('span', { className: 'v-name', dir: 'auto' }, title),
      summary && h('span', { className: 'v-summary', dir: 'auto' }, summary),
      badge,
    ),
    (open || !setOpen) && h('div', { className: 'v-inside' }, inside()),
  )
}
