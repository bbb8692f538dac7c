import { ArrowLeft } from 'lucide-react'
import { type ReactNode, type RefObject, useCallback } from 'react'
import { Link, useLocation } from 'wouter'
import { useText } from '../../app/language/language.tsx'
import buttons from '../../components/button.module.css'
import { Button } from '../../components/button.tsx'
import { FilterButton } from '../../components/filters/filter-button.tsx'
import { FilterChips } from '../../components/filters/filter-chips.tsx'
import { libraryDefaults } from '../../components/filters/filters.ts'
import { Radios } from '../../components/filters/radios.tsx'
import { SearchField } from '../../components/forms/search-field.tsx'
import { maxQueryLength, useWarmUpSearch } from '../../queries/library/search.ts'
import { setPendingQuery } from '../search/pending-query.ts'
import css from './library.module.css'
import { useLibraryState } from './library-state.ts'
import { useList } from './list.tsx'

interface LibraryHeadProps {
  /** Whether the list is the page, rather than a part of the sidebar. */
  readonly isPage: boolean
  readonly isSelecting: boolean
  readonly toggleSelecting: () => void
  readonly field: RefObject<HTMLInputElement | null>
  readonly children: ReactNode
}

/** The title, actions and filters of the library's own list. */
export function LibraryHead({ isPage, isSelecting, toggleSelecting, field, children }: LibraryHeadProps) {
  const text = useText()
  const [{ filters, order, words }, change] = useLibraryState()
  const { entries, handle } = useList()
  const Title = useLocation()[0] === '/' && isPage ? 'h1' : 'h2'
  const warmUp = useWarmUpSearch('library')
  return (
    <>
      <div className={css.titles}>
        <Title className={isPage ? css.name : css.label}>{text(isPage ? 'app.library' : 'library.list')}</Title>
        <span className={css.tools}>
          <Link href="/import" className={`${buttons['button']} ${buttons['quiet']}`}>
            {text('app.import')}
          </Link>
          <Button kind="quiet" onClick={toggleSelecting}>
            {text(isSelecting ? 'app.cancel' : 'library.bulk.select')}
          </Button>
        </span>
      </div>
      {children}
      <div className={css.find}>
        <SearchField
          ref={field}
          label={text('library.find')}
          value={words}
          maxLength={maxQueryLength}
          change={(next) => change({ words: next })}
          onFocus={warmUp}
          onKeyDown={(event) => {
            if (event.nativeEvent.isComposing) return
            if (event.key === 'ArrowDown' || (event.key === 'Enter' && entries?.length)) {
              event.preventDefault()
              handle.current?.enter()
            } else if (event.key === 'Escape' && words !== '') {
              event.preventDefault()
              change({ words: '' })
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
      <FilterChips filters={filters} defaults={libraryDefaults} change={(next) => change({ filters: next })} />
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
