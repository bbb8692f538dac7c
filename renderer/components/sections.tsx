import type { LucideIcon } from 'lucide-react'
import { createPortal } from 'react-dom'
import { useSidebar } from '../app/shell/sidebar-context.ts'
import { ListHeading, Row } from './row.tsx'

export interface SectionLink {
  /** A route or URL fragment. */
  readonly to: string
  readonly name: string
  readonly icon?: LucideIcon
  readonly current?: boolean
}

interface SectionListProps {
  readonly title: string
  readonly name: string
  readonly links: readonly SectionLink[]
}

/** A screen's sections. They stand in the sidebar under `title`, or here if it has no room. */
export function SectionList({ title, name, links }: SectionListProps) {
  const { hasRoom, element } = useSidebar()
  const list = (
    <nav aria-label={name}>
      {hasRoom && <ListHeading name={title} />}
      {links.map(({ to, name, icon: Icon, current }) => (
        <Row key={to} href={to} name={name} current={current} large={!hasRoom} icon={Icon && <Icon size={16} aria-hidden />} />
      ))}
    </nav>
  )
  return hasRoom ? element && createPortal(list, element) : list
}
