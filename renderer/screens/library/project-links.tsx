import { Lock, Plus } from 'lucide-react'
import { useMemo, useState } from 'react'
import { useIntl } from 'react-intl'
import { useLocation } from 'wouter'
import { useText } from '../../app/language/language.tsx'
import { lazyComponent } from '../../app/lazy-component.tsx'
import { IconButton } from '../../components/button.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { distinctNames } from '../../components/projects/names.ts'
import { useProjects } from '../../queries/library/projects.ts'
import { Room, useKeptRows, ViewLink } from './view-links.tsx'
import css from './views.module.css'

const NewProject = lazyComponent(() => import('../../components/projects/new-project.tsx')).Part
const firstProjects = 3

/** Links to the projects' pages, the most recently active first. The sidebar shows a few, and the one that is open. */
export function ProjectLinks({ compact }: { compact: boolean }) {
  const text = useText()
  const [path, go] = useLocation()
  const { data, error } = useProjects()
  const [isCreating, setCreating] = useState(false)
  const [showsAll, setShowsAll] = useState(compact)
  useKeptRows('projectRows', data && Math.min(data.length, firstProjects + 1))
  const intl = useIntl()
  const names = useMemo(() => distinctNames(data ?? [], (id, values) => intl.formatMessage({ id }, values)), [data, intl])
  if (!data) return compact && error ? <ErrorNotice error={error} /> : <Room of="projectRows" />
  const hasMore = !compact && data.length > firstProjects + 1
  return (
    <>
      {names.map(
        ([id, name], at) =>
          (showsAll || !hasMore || at < firstProjects || path === `/projects/${id}`) && (
            <ViewLink
              key={id}
              to={`/projects/${id}`}
              name={name}
              after={data[at]?.rule === 'private' && <Lock size={16} role="img" aria-label={text('projects.rule.private')} />}
            />
          ),
      )}
      {hasMore && (
        <button type="button" aria-expanded={showsAll} onClick={() => setShowsAll(!showsAll)}>
          {showsAll ? text('search.fewer') : text('library.views.all', { count: data.length })}
        </button>
      )}
      <IconButton className={css.add} label={text('projects.new')} onClick={() => setCreating(true)}>
        <Plus size={16} aria-hidden />
      </IconButton>
      {isCreating && <NewProject created={(id) => go(`/projects/${id}`)} close={() => setCreating(false)} />}
    </>
  )
}
