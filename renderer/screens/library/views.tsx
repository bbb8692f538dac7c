import { ChevronDown, Folder, type LucideIcon, NotebookPen, Star, Tag } from 'lucide-react'
import { memo, type ReactNode, useState } from 'react'
import { Link, useLocation } from 'wouter'
import { useText } from '../../app/language/language.tsx'
import { lazyComponent } from '../../app/lazy-component.tsx'
import { usePreference } from '../../app/preferences-context.tsx'
import { type Filters, libraryDefaults, toggled } from '../../components/filters/filters.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import { useFacets } from '../../queries/library/facets.ts'
import { presetLibrary, useLibraryState } from './library-state.ts'
import { ProjectLinks } from './project-links.tsx'
import { Room } from './view-links.tsx'
import css from './views.module.css'

const CircleLinks = lazyComponent(() => import('./circle-links.tsx')).Part
/** The filter menu can search the rest. */
const maxTags = 50

/** Starred conversations, notes, tags, projects and circles. They stand in the sidebar, or `compact` above the list. */
export const Views = memo(function Views({ compact = false, settled = false }: { compact?: boolean; settled?: boolean }) {
  const text = useText()
  const [path, go] = useLocation()
  const [{ projectsFolded }, prefer] = usePreference()
  const [state, change] = useLibraryState()
  const [open, setOpen] = useState<'tags' | 'projects'>()
  const toggle = (group: 'tags' | 'projects') => setOpen(open === group ? undefined : group)
  const showsList = path === '/' || path.startsWith('/c/')
  const filters = showsList ? state.filters : libraryDefaults
  function filter(next: Filters): void {
    if (showsList) {
      change({ filters: next })
      return
    }
    presetLibrary(next)
    go('/')
  }
  return (
    <div className={css.views} data-compact={compact || undefined}>
      <button type="button" aria-pressed={filters.starred} onClick={() => filter({ ...filters, starred: !filters.starred })}>
        <Star size={16} aria-hidden />
        {text('library.filter.starred')}
      </button>
      <Link href="/notes" aria-current={path === '/notes' ? 'page' : undefined}>
        <NotebookPen size={16} aria-hidden />
        {text('notes.title')}
      </Link>
      <Group name={text('library.views.tags')} icon={Tag} isOpen={open === 'tags'} toggle={() => toggle('tags')}>
        <Tags chosen={filters.tag} toggle={(tag) => filter(toggled(filters, 'tag', tag))} />
      </Group>
      <Group
        name={text('library.views.projects')}
        icon={Folder}
        isOpen={compact ? open === 'projects' : !projectsFolded}
        toggle={() => (compact ? toggle('projects') : prefer({ projectsFolded: !projectsFolded }))}
      >
        <ProjectLinks compact={compact} />
      </Group>
      {!compact && (settled ? <CircleLinks meanwhile={<Room of="circleRows" />} /> : <Room of="circleRows" />)}
    </div>
  )
})

function Group(props: { name: string; icon: LucideIcon; isOpen: boolean; toggle: () => void; children: ReactNode }) {
  const { name, icon: Icon, isOpen, toggle, children } = props
  return (
    <>
      <button type="button" aria-expanded={isOpen} onClick={toggle}>
        <Icon size={16} aria-hidden />
        {name}
        <ChevronDown className={css.arrow} size={16} aria-hidden />
      </button>
      {isOpen && <div className={css.values}>{children}</div>}
    </>
  )
}

function Tags({ chosen, toggle }: { chosen: readonly string[]; toggle: (tag: string) => void }) {
  const text = useText()
  const { data, error } = useFacets()
  if (!data) return error && <ErrorNotice error={error} />
  if (data.tags.length === 0) return <p>{text('library.views.none')}</p>
  return data.tags.slice(0, maxTags).map(({ value }) => (
    <button key={value} type="button" aria-pressed={chosen.includes(value)} onClick={() => toggle(value)}>
      <bdi>{value}</bdi>
    </button>
  ))
}
