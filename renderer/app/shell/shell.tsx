import { Bell, PanelLeft, Search } from 'lucide-react'
import { lazy, type ReactNode, Suspense, useCallback, useState } from 'react'
import { Link, useLocation } from 'wouter'
import { ErrorBoundary } from '../../components/boundary.tsx'
import { IconButton } from '../../components/button.tsx'
import { useMedia } from '../../components/hooks/use-media.ts'
import { useWindowKey } from '../../components/hooks/use-window-key.ts'
import { Loading } from '../../components/loading.tsx'
import { useListOrigin } from '../../screens/library/list-origin.ts'
import { useCommands } from '../commands/command-registry.ts'
import { useShortcuts } from '../commands/shortcuts.ts'
import { useText } from '../language/language.tsx'
import { useOfflineState, usePairedDevice } from '../offline-context.tsx'
import { usePreference } from '../preferences-context.tsx'
import { useSettled } from '../preload.ts'
import { ScreenBoundary } from './error-screens.tsx'
import { isMac } from './is-mac.ts'
import { ProfileMenu } from './profile-menu.tsx'
import css from './shell.module.css'
import { Sidebar } from './sidebar.tsx'
import { narrowWindow, SidebarScroller } from './sidebar-context.ts'
import { useChoosesFirstPage, useIsStarting } from './start-page.ts'
import { lazyDeviceStart, lazyNewsStart } from './start-parts.ts'
import { StatusButton } from './status-button.tsx'

const UnreadBadge = lazy(() => import('./unread-badge.tsx'))
const PrefetchLinks = lazy(() => import('../../screens/reader/prefetch-links.tsx'))
const LiveSocial = lazy(() => import('../live-social.tsx'))
const DeliveryWarnings = lazy(() => import('./delivery-warnings.tsx'))
const FollowingButton = lazy(() => import('./following-button.tsx'))
const NewDevices = lazy(() => import('./new-devices.tsx'))
const OpenLibrary = lazy(() => import('./open-library.tsx'))
const ComingBack = lazy(() => import('./coming-back.tsx'))
const ComputerAway = lazy(() => import('./computer-away.tsx'))
const SetupOffer = lazy(() => import('./setup-offer.tsx'))
const ShortcutsDialog = lazy(() => import('./shortcuts-dialog.tsx'))

/** The layout around every screen: navigation, search and node status. */
export function Shell({ children, openPalette }: { children: ReactNode; openPalette: () => void }) {
  const text = useText()
  const [{ saidReaders, sidebarFolded }, prefer] = usePreference()
  const isNarrow = useMedia(narrowWindow)
  const isFolded = sidebarFolded === true && !isNarrow
  const [scroller, setScroller] = useState<HTMLElement | null>(null)
  const fold = useCallback(() => prefer({ sidebarFolded: !sidebarFolded }), [prefer, sidebarFolded])
  useShortcuts({ palette: openPalette, sidebar: fold })
  useCommands({ palette: openPalette })
  const [showsKeys, setShowsKeys] = useState(false)
  useWindowKey('?', () => setShowsKeys(true))
  // Code that the first screen does not need loads after it has its data.
  const settled = useSettled()
  return (
    <div className={css.shell} data-folded={isFolded || undefined}>
      <a className={css.skip} href="#main">
        {text('app.skip')}
      </a>
      <header className={css.bar}>
        <div className={css.corner}>
          {!isNarrow && (
            <IconButton
              label={text(isFolded ? 'app.sidebar.show' : 'app.sidebar.hide')}
              aria-controls="sidebar"
              aria-keyshortcuts="Control+B Meta+B"
              onClick={fold}
            >
              <PanelLeft size={16} aria-hidden />
            </IconButton>
          )}
          <Link href="/" className={css.brand} aria-label={text('app.home')}>
            <img src="/icon.svg" alt="" width="24" height="24" />
            <span>VIVIM</span>
          </Link>
        </div>
        <button type="button" className={css.find} onClick={openPalette} aria-keyshortcuts="Control+K Meta+K">
          <Search size={16} aria-hidden />
          <span>{text('app.find')}</span>
          <kbd>{isMac ? '⌘ K' : 'Ctrl K'}</kbd>
        </button>
        <ErrorBoundary fallback={null}>
          <Suspense>{settled && <FollowingButton />}</Suspense>
        </ErrorBoundary>
        {/* The states change their width after the start. In front of the bell, they do not move it away from a press. */}
        <StatusButton settled={settled} />
        <Link href="/notifications" className={css.bell} title={text('social.nav.notifications')}>
          <Bell size={20} aria-hidden />
          <span className="visually-hidden">{text('social.nav.notifications')}</span>
          <ErrorBoundary fallback={null}>
            <Suspense>{settled && <UnreadBadge />}</Suspense>
          </ErrorBoundary>
        </Link>
        <ProfileMenu settled={settled} />
      </header>
      <ErrorBoundary fallback={null}>
        <Suspense>{settled && <LiveSocial />}</Suspense>
        <Suspense>{settled && <PrefetchLinks />}</Suspense>
      </ErrorBoundary>
      <ErrorBoundary fallback={null}>
        <Suspense>{showsKeys && <ShortcutsDialog close={() => setShowsKeys(false)} />}</Suspense>
      </ErrorBoundary>
      <Sidebar settled={settled} isFolded={isFolded} scroller={isNarrow ? undefined : setScroller} />
      <main id="main" className={css.main} tabIndex={-1}>
        <ErrorBoundary fallback={null}>
          <DeviceLine />
          <Suspense>
            {settled && <NewDevices />}
            {settled && !saidReaders && <OpenLibrary />}
            {settled && <DeliveryWarnings />}
          </Suspense>
        </ErrorBoundary>
        <StartPage settled={settled}>
          <SidebarScroller value={scroller}>
            <Suspense fallback={<Loading />}>{children}</Suspense>
          </SidebarScroller>
        </StartPage>
      </main>
      <TrackListOrigin />
    </div>
  )
}

// These two follow the address, so that a navigation does not render the whole shell.
function StartPage({ settled, children }: { settled: boolean; children: ReactNode }) {
  const [path] = useLocation()
  const [isOpen, endStart] = useIsStarting(path)
  // A paired device chooses before it shows a page, and does not change its mind.
  const isDevice = usePairedDevice() !== undefined
  const isStarting = isOpen && !isDevice
  const [{ hadFriends }] = usePreference()
  const [isChoosing, setChoosing] = useState(useChoosesFirstPage())
  const showLibrary = useCallback(() => setChoosing(false), [])
  const meanwhile = (
    <div data-deferred>
      <Loading />
    </div>
  )
  const page =
    isStarting && isChoosing && path === '/' ? <lazyNewsStart.Part showLibrary={showLibrary} meanwhile={meanwhile} /> : children
  return (
    <>
      <ErrorBoundary fallback={null}>
        <Suspense>{((isStarting && hadFriends) || settled) && <ComingBack isStarting={isStarting} end={endStart} />}</Suspense>
      </ErrorBoundary>
      <ScreenBoundary>
        {isOpen && isDevice && path === '/' ? <lazyDeviceStart.Part end={endStart} meanwhile={<Loading />} /> : page}
      </ScreenBoundary>
    </>
  )
}

function TrackListOrigin() {
  useListOrigin()
  return null
}

function DeviceLine() {
  const { figures } = useOfflineState()
  const [{ offersSetup }, prefer] = usePreference()
  return (
    <>
      <Suspense>{figures && <ComputerAway figures={figures} />}</Suspense>
      <Suspense>{offersSetup && !figures?.away && <SetupOffer close={() => prefer({ offersSetup: false })} />}</Suspense>
    </>
  )
}
