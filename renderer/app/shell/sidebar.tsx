import { CircleDashed, LibraryBig, type LucideIcon, MessageCircle, Newspaper, Users } from 'lucide-react'
import { lazy, type Ref, Suspense, useLayoutEffect, useRef } from 'react'
import { useLocation } from 'wouter'
import { ErrorBoundary } from '../../components/boundary.tsx'
import { Row } from '../../components/row.tsx'
import type { MessageId } from '../../messages/shape.ts'
import { ProjectLinks } from '../../screens/library/project-links.tsx'
import { SavedLinks } from '../../screens/search/saved/lazy-links.tsx'
import { useText } from '../language/language.tsx'
import { lazyComponent } from '../lazy-component.tsx'
import css from './sidebar.module.css'
import { useTabPlaces } from './use-tab-places.ts'

const UnreadCount = lazy(() => import('./unread-count.tsx'))
const CircleLinks = lazyComponent(() => import('./circle-links.tsx')).Part

interface Place {
  readonly to: string
  readonly name: MessageId
  readonly icon: LucideIcon
  /** The paths that belong to this place. */
  readonly paths: RegExp
}

const places: readonly Place[] = [
  { to: '/feed', name: 'social.nav.feed', icon: Newspaper, paths: /^\/(?:feed$|post\/|circles)/ },
  {
    to: '/',
    name: 'app.library',
    icon: LibraryBig,
    paths: /^\/(?:$|notes$|memory$|passages$|c\/|import|overview|search|offers|capture|projects\/)/,
  },
  { to: '/messages', name: 'chat.title', icon: MessageCircle, paths: /^\/messages/ },
  { to: '/circles', name: 'social.nav.circles', icon: CircleDashed, paths: /^\/circles/ },
  { to: '/people', name: 'social.nav.people', icon: Users, paths: /^\/people/ },
]
const withConversations = /^\/(?:$|notes$|memory$|passages$|c\/|overview|projects\/)/
const withCircles = /^\/(?:feed|post|circles|people|profile|shares|notifications)/

interface SidebarProps {
  /** Whether the first screen has its data. */
  readonly settled: boolean
  readonly isFolded: boolean
  /** The scrolling part below the places, to which a screen adds its list. A narrow window has none. */
  readonly scroller: Ref<HTMLDivElement> | undefined
}

/** One list: the places, and beneath them what belongs to the current one. */
export function Sidebar({ settled, isFolded, scroller }: SidebarProps) {
  const text = useText()
  const [path] = useLocation()
  const isCompact = isFolded || !scroller
  // With room for lists, the circles are listed in the feed.
  const shown = places.filter(({ to }) => isCompact || to !== '/circles')
  const current = shown.findLast(({ paths }) => paths.test(path))?.to
  // Another place's list starts at its top.
  const links = useRef<HTMLElement>(null)
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs when the place changes.
  useLayoutEffect(() => () => links.current?.parentElement?.scrollTo(0, 0), [current])
  const tabs = useRef<HTMLElement>(null)
  const tap = useTabPlaces(tabs, scroller ? undefined : current)
  return (
    <div id="sidebar" className={css.sidebar}>
      <nav ref={tabs} className={css.places} aria-label={text('app.places')} data-compact={isCompact || undefined}>
        {shown.map(({ to, name, icon: Icon }) => (
          <Row
            key={to}
            href={to}
            name={text(name)}
            title={isFolded ? text(name) : undefined}
            current={to === current}
            onClick={(event) => !scroller && tap(to, event)}
            icon={<Icon size={isCompact ? 20 : 16} aria-hidden />}
            aside={
              (to === '/feed' || to === '/messages') &&
              settled && (
                <ErrorBoundary fallback={null}>
                  <Suspense>
                    <UnreadCount place={to} />
                  </Suspense>
                </ErrorBoundary>
              )
            }
          />
        ))}
      </nav>
      {scroller && (
        <div ref={scroller} className={css.scroller} data-scroller>
          <section ref={links} className={css.links} aria-label={text('app.sidebar')}>
            <ErrorBoundary fallback={null}>
              {current === '/' && <ProjectLinks first={withConversations.test(path) ? 3 : 12} />}
              {(current === '/' || current === '/search') && <SavedLinks />}
              {withCircles.test(path) && <CircleLinks />}
            </ErrorBoundary>
          </section>
        </div>
      )}
    </div>
  )
}
