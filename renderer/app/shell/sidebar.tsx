import { CircleDashed, LibraryBig, type LucideIcon, MessageCircle, Newspaper, Users } from 'lucide-react'
import { lazy, type Ref, Suspense } from 'react'
import { Link, useLocation } from 'wouter'
import { ErrorBoundary } from '../../components/boundary.tsx'
import type { MessageId } from '../../messages/shape.ts'
import { Views } from '../../screens/library/views.tsx'
import { useText } from '../language/language.tsx'
import css from './sidebar.module.css'

const UnreadCount = lazy(() => import('./unread-count.tsx'))

interface Place {
  readonly to: string
  readonly name: MessageId
  readonly icon: LucideIcon
  /** The paths that belong to this place. */
  readonly paths: RegExp
}

const places: readonly Place[] = [
  { to: '/feed', name: 'social.nav.feed', icon: Newspaper, paths: /^\/(?:feed$|post\/)/ },
  { to: '/', name: 'app.library', icon: LibraryBig, paths: /^\/(?:$|notes$|c\/|import|overview|projects\/)/ },
  { to: '/messages', name: 'chat.title', icon: MessageCircle, paths: /^\/messages/ },
  { to: '/circles', name: 'social.nav.circles', icon: CircleDashed, paths: /^\/circles/ },
  { to: '/people', name: 'social.nav.people', icon: Users, paths: /^\/people/ },
]

interface SidebarProps {
  /** Whether the first screen has its data. */
  readonly settled: boolean
  readonly isFolded: boolean
  /** The scrolling part below the places, to which the library adds its list. A narrow window has none. */
  readonly scroller: Ref<HTMLDivElement> | undefined
}

/** The places, and below them the library's views, the projects and the circles. */
export function Sidebar({ settled, isFolded, scroller }: SidebarProps) {
  const text = useText()
  const [path] = useLocation()
  return (
    <div id="sidebar" className={css.sidebar} data-folded={isFolded || undefined}>
      <nav className={css.places} aria-label={text('app.places')}>
        {places.map(({ to, name, icon: Icon, paths }) => (
          <Link
            key={to}
            href={to}
            className={css.place}
            title={isFolded ? text(name) : undefined}
            aria-current={paths.test(path) ? 'page' : undefined}
          >
            <Icon size={20} aria-hidden />
            <span>{text(name)}</span>
            {(to === '/feed' || to === '/messages') && settled && (
              <ErrorBoundary fallback={null}>
                <Suspense>
                  <UnreadCount place={to} />
                </Suspense>
              </ErrorBoundary>
            )}
          </Link>
        ))}
      </nav>
      {scroller && (
        <div ref={scroller} className={css.scroller} data-scroller>
          <section className={css.views} aria-label={text('app.sidebar')}>
            <ErrorBoundary fallback={null}>
              <Views settled={settled} />
            </ErrorBoundary>
          </section>
        </div>
      )}
    </div>
  )
}
