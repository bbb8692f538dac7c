import { ArrowLeft, ListChecks, ListFilter, Plus } from 'lucide-react'
import { type RefObject, useCallback } from 'react'
import { Link, useLocation } from 'wouter'
import { useText } from '../../app/language/language.tsx'
import { lazyComponent } from '../../app/lazy-component.tsx'
import { useSettled } from '../../app/preload.ts'
import buttons from '../../components/button.module.css'
import { Button, IconButton } from '../../components/button.tsx'
import { FilterButton } from '../../components/filters/filter-button.tsx'
import { FilterChips } from '../../components/filters/filter-chips.tsx'
import { countFilters, libraryDefaults } from '../../components/filters/filters.ts'
import { Radios } from '../../components/filters/radios.tsx'
import { SearchField } from '../../components/forms/search-field.tsx'
import { ListHeading } from '../../components/row.tsx'
import { dropSecondClick } from '../../components/second-click.ts'
import { maxQueryLength, useWarmUpSearch } from '../../queries/library/search.ts'
import { setPendingQuery } from '../search/pending-query.ts'
import css from './library.module.css'
import { useLibraryState } from './library-state.ts'
import { useList } from './list.tsx'

const ListMenu = lazyComponent(() => import('./list-menu.tsx')).Part
const menuRoom = <span className={buttons['icon']} />

interface LibraryHeadProps {
  /** Whether the list is the page, rather than a part of the sidebar. */
  readonly isPage: boolean
  readonly isSelecting: boolean
  readonly toggleSelecting: () => void
  readonly selectAll: () => void
  readonly field: RefObject<HTMLInputElement | null>
  /** Whether the user has asked for the filters. */
  readonly isFinding: boolean
  readonly setFinding: (on: boolean) => void
}

/** The title, actions and filters of the library's own list. */
export function LibraryHead({ isPage, isSelecting, toggleSelecting, selectAll, field, isFinding, setFinding }: LibraryHeadProps) {
  const text = useText()
  const [{ filters, order, words }, change] = useLibraryState()
  const { entries, handle } = useList()
  const isTitle = useLocation()[0] === '/' && isPage
  const isSettled = useSettled()
  const showsFilters = isFinding || words !== ''
  function toggleFilters(): void {
    change({ words: '' })
    setFinding(!showsFilters)
  }
  const warmUp = useWarmUpSearch('library')
  return (
    <>
      <ListHeading as={isTitle ? 'h1' : 'h2'} name={text(isPage ? 'app.library' : 'library.list')}>
        <IconButton label={text('library.narrow')} aria-expanded={showsFilters} aria-keyshortcuts="F" onClick={toggleFilters}>
          <ListFilter size={16} aria-hidden />
        </IconButton>
        {isSelecting ? (
          <Button kind="quiet" autoFocus onClick={toggleSelecting}>
            {text('app.cancel')}
          </Button>
        ) : (
          <>
            {isSettled ? <ListMenu select={toggleSelecting} meanwhile={menuRoom} /> : menuRoom}
            <Link href="/import" className={buttons['icon']} aria-label={text('app.import')} title={text('app.import')}>
              <Plus size={16} aria-hidden />
            </Link>
          </>
        )}
      </ListHeading>
      {showsFilters && (
        <div className={css.find}>
          <SearchField
            ref={field}
            label={text('library.find')}
            value={words}
            maxLength={maxQueryLength}
            change={(next) => {
              if (!isFinding) setFinding(true)
              change({ words: next })
            }}
            onFocus={warmUp}
            onKeyDown={(event) => {
              if (event.nativeEvent.isComposing) return
              if (event.key === 'ArrowDown' || (event.key === 'Enter' && entries?.length)) {
                event.preventDefault()
                handle.current?.enter()
              } else if (event.key === 'Escape') {
                event.preventDefault()
                if (words !== '') return change({ words: '' })
                setFinding(false)
                handle.current?.enter()
              }
            }}
          />
          <FilterButton
            label={text('library.filter')}
            filters={filters}
            defaults={libraryDefaults}
            change={(next) => change({ filters: next })}
          >
            <div className={css.order}>
              <Radios
                name={text('library.order')}
                titled
                choices={[
                  { value: 'updated', label: text('library.order.updated') },
                  { value: 'created', label: text('library.order.created') },
                ]}
                chosen={order}
                choose={(next) => change({ order: next })}
              />
            </div>
          </FilterButton>
        </div>
      )}
      <FilterChips filters={filters} defaults={libraryDefaults} change={(next) => change({ filters: next })} />
      {!isSelecting && !!entries?.length && (words !== '' || countFilters(filters, libraryDefaults) > 0) && (
        <div>
          <Button kind="quiet" onClickCapture={dropSecondClick} onClick={selectAll}>
            <ListChecks size={16} aria-hidden />
            {text('library.bulk.all')}
          </Button>
        </div>
      )}
    </>
  )
}

/** The page that showed the list. Returning to its history entry restores its filters, scroll position and focus. */
export function useOriginPage(): { readonly href: string; readonly name: string; readonly go: () => void } {
  const text = useText()
  const [, navigate] = useLocation()
  const { origin, entries } = useList()
  const href = !origin ? '/' : origin.kind === 'search' ? '/search' : `/projects/${origin.id}`
  const go = useCallback(() => {
    const entry = origin?.entry
    const visited = window.navigation?.entries() ?? []
    if (entry && visited.some(({ key }) => key === entry)) return void window.navigation?.traverseTo(entry)
    if (origin?.kind === 'search') setPendingQuery(origin.input.q)
    navigate(href)
  }, [origin, href, navigate])
  const project = entries ? (entries[0]?.summary?.projectName ?? text('projects.unnamed')) : text('app.loading')
  const name = origin?.kind === 'search' ? text('library.found', { words: origin.input.q }) : project
  return { href, name: origin ? name : text('app.library'), go }
}

/** Names the list, and leads back to its page. */
export function OriginLink() {
  const { href, name, go } = useOriginPage()
  return (
    <a
      href={href}
      className={css.origin}
      title={name}
      onClick={(event) => {
        if (event.ctrlKey || event.metaKey || event.shiftKey) return
        event.preventDefault()
        go()
      }}
    >
      <ArrowLeft size={16} aria-hidden />
      <bdi>{name}</bdi>
    </a>
  )
}
