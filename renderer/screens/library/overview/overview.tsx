/** What the library holds: its months and its subjects. Each leads to its conversations. */

import { useState } from 'react'
import { useIntl } from 'react-intl'
import { useLocation } from 'wouter'
import { libraryOverview } from '../../../../node-core/contract/api/library/overview.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { type Filters, libraryDefaults } from '../../../components/filters/filters.ts'
import { useRead } from '../../../queries/api.ts'
import { isInProgress, useImports } from '../../../queries/library/imports.ts'
import { presetLibrary, useLibraryState } from '../library-state.ts'
import { MonthChart } from './month-chart.tsx'
import css from './overview.module.css'

const FIRST_SUBJECTS = 12

export default function Overview() {
  const text = useText()
  const [path, go] = useLocation()
  const [, change] = useLibraryState()
  const { timeZone } = new Intl.DateTimeFormat().resolvedOptions()
  const { data, error } = useRead(libraryOverview['library.months'], { timeZone })
  function show(filters: Partial<Filters>): void {
    if (path === '/') change({ filters: { ...libraryDefaults, ...filters }, words: '' })
    else {
      presetLibrary(filters)
      go('/')
    }
  }
  if (error && !data) return null
  return (
    <section className={css.overview} aria-label={text('organize.overview')}>
      <header>
        <h2>{text('organize.overview')}</h2>
        <Button kind="quiet" onClick={() => show({ questions: 'one' })}>
          {text('organize.one-question')}
        </Button>
      </header>
      <MonthChart months={data} open={(month) => show({ month, archived: 'both' })} />
      <Subjects />
    </section>
  )
}

function Subjects() {
  const text = useText()
  const intl = useIntl()
  const [, go] = useLocation()
  const [showsAll, setShowsAll] = useState(false)
  // An import would have them worked out again and again.
  const isImporting = useImports().runs?.some((run) => isInProgress(run) && !run.watched)
  const { data, error } = useRead(libraryOverview['library.subjects'], {}, { enabled: !isImporting })
  const items = data?.items ?? []
  if (items.length === 0 && (error || (data && !data.pending))) return null
  const hidden = showsAll ? 0 : items.length - FIRST_SUBJECTS
  return (
    <div className={css.subjects}>
      <h3>{text('organize.subjects')}</h3>
      {items.length === 0 && <small>{text('organize.subjects.pending')}</small>}
      <ul>
        {items.slice(0, showsAll ? undefined : FIRST_SUBJECTS).map(({ id, name, count }) => (
          <li key={id}>
            <button type="button" onClick={() => go(`/search?subject=${id}`)}>
              <bdi>{name}</bdi> <small>{intl.formatNumber(count)}</small>
            </button>
          </li>
        ))}
        {hidden > 0 && (
          <li>
            <button type="button" onClick={() => setShowsAll(true)}>
              <small>{text('library.home.more', { count: hidden })}</small>
            </button>
          </li>
        )}
      </ul>
    </div>
  )
}
