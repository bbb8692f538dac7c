import { type QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { lazy, Suspense, useCallback, useEffect, useMemo, useRef, useState } from 'react'
import { useLocationProperty } from 'wouter/use-browser-location'
import { captureWindowPath } from '../../node-core/contract/desktop/shell-capture.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import { toBase32 } from '../../node-core/contract/ids.ts'
import type { Client } from '../client.ts'
import { ErrorBoundary } from '../components/boundary.tsx'
import { ToastProvider } from '../components/overlays/toasts.tsx'
import { reloaderOf } from '../queries/changes.ts'
import { useWarmUpSearch } from '../queries/library/search.ts'
import { AppQueryClient } from '../queries/query-client.ts'
import { createWrites, WritesContext } from '../queries/writes.ts'
import { prefetchHome } from '../screens/library/home/prefetch.ts'
import { lazyLibrary } from '../screens/library/library-part.ts'
import { ClientProvider } from './client-context.tsx'
import { useClock } from './clock.tsx'
import { createRegistry, RegistryProvider } from './commands/command-registry.ts'
import { bufferKeys, clearKeyBuffer } from './commands/key-buffer.ts'
import { useHost } from './host-context.tsx'
import { lazyComponent } from './lazy-component.tsx'
import { connectLive, type Live, overLive } from './live.ts'
import { LiveProvider } from './live-context.tsx'
import { useOffline, useOfflineState, usePairedDevice } from './offline-context.tsx'
import { PastedInvites } from './pasted-invites.tsx'
import { usePreload } from './preload.ts'
import { useRandom } from './random-context.tsx'
import { Routes } from './routes.tsx'
import { useSession } from './session/session-context.tsx'
import { PaletteFallback } from './shell/error-screens.tsx'
import { FailedReads } from './shell/failed-reads.tsx'
import { Shell } from './shell/shell.tsx'
import { useChoosesFirstPage } from './shell/start-page.ts'
import { UpdatePrompt } from './shell/update-prompt.tsx'
import { createTabGroup } from './tabs.ts'
import { UploadsProvider } from './uploads/uploads-provider.tsx'

const CaptureWindow = lazy(() => import('../screens/capture/capture-window.tsx'))
const HostBridge = lazy(() => import('./host-bridge.tsx'))
const lazyPalette = lazyComponent(() => import('../screens/search/palette.tsx'))
/** Idle time before preloading, in milliseconds. */
const preloadDelayMs = 500

/** Caches results until the node reports a change. Retries retryable errors twice unless offline (`away`). */
const newQueries = (away: () => boolean): QueryClient =>
  new AppQueryClient({
    defaultOptions: {
      queries: {
        staleTime: 60_000,
        // The node is usually local, so it is reachable without a network.
        networkMode: 'always',
        refetchOnReconnect: false,
        refetchOnWindowFocus: false,
        retry: (failures, error) => failures < 2 && isVivimError(error) && error.retryable && !away(),
      },
    },
  })

/** The app for a signed-in user. */
export function SignedIn({ client }: { client: Client }) {
  const { device, id } = useSession() ?? {}
  // Group tabs by device, since each tab of a paired browser has its own session. The name must not change when the
  // device signs in: a second stream would not report what changed between the first reads and its own start.
  const paired = usePairedDevice()
  const choosesFirstPage = useChoosesFirstPage()
  const session = device ?? id ?? paired
  const held = useOffline()
  const isAway = useCallback(() => held?.offline.currentState.figures?.away === true, [held])
  const [queries] = useState(() => newQueries(isAway))
  const host = useHost()
  const random = useRandom()
  const now = useClock()
  // Everything renders again with this component, so it follows only these two paths.
  const path = useLocationProperty(() => [captureWindowPath, '/search'].find((one) => one === location.pathname))
  // The desktop app's standalone capture window.
  const alone = path === captureWindowPath && host.offers('capture.close')
  const [registry] = useState(createRegistry)
  const [live, setLive] = useState<Live>()
  const [palette, setPalette] = useState(false)
  const paletteOpen = useRef(false)
  const closePalette = useCallback(() => {
    clearKeyBuffer()
    paletteOpen.current = false
    setPalette(false)
  }, [])
  const openPalette = useCallback(() => {
    if (paletteOpen.current) return
    paletteOpen.current = true
    // Buffer keystrokes while the palette's code loads.
    bufferKeys(closePalette)
    setPalette(true)
  }, [closePalette])
  useEffect(() => clearKeyBuffer, [])

  useEffect(() => {
    const abort = new AbortController()
    // A paired device, or a user with friends, may start at the feed.
    if (location.pathname === '/' && !paired && !choosesFirstPage) prefetchHome(queries, client)
    const tabs = createTabGroup(window, `stream ${session ?? ''}`, toBase32(random(10)))
    setLive(connectLive(client, tabs, reloaderOf(queries).changed, now, abort.signal))
    return () => abort.abort()
  }, [client, queries, session, paired, choosesFirstPage, random, now])
  const shared = useMemo(() => live && overLive(client, live), [client, live])
  const writes = useMemo(
    () => live && createWrites(client, queries, live, isAway, random),
    [client, queries, live, isAway, random],
  )

  // Refetch when switching between the node and the offline cache.
  const { version } = useOfflineState()
  const shown = useRef(version)
  useEffect(() => {
    if (shown.current === version) return
    shown.current = version
    void queries.invalidateQueries()
    live?.retry()
  }, [version, queries, live])

  if (!live || !shared || !writes) return null
  return (
    <ClientProvider value={shared}>
      <QueryClientProvider client={queries}>
        <LiveProvider value={live}>
          <WritesContext value={writes}>
            <ToastProvider standing={<FailedReads />}>
              {!alone && <Preload />}
              {path === '/search' && <WarmUpSearch />}
              <UpdatePrompt />
              <RegistryProvider value={registry}>
                <UploadsProvider>
                  {alone ? (
                    <Suspense>
                      <CaptureWindow />
                    </Suspense>
                  ) : (
                    <Shell openPalette={openPalette}>
                      <Routes />
                    </Shell>
                  )}
                  {!alone && <PastedInvites />}
                  {palette && (
                    <ErrorBoundary fallback={<PaletteFallback close={closePalette} />}>
                      <lazyPalette.Part close={closePalette} />
                    </ErrorBoundary>
                  )}
                  {host.offers('commands.state') && !alone && (
                    <Suspense>
                      <HostBridge registry={registry} />
                    </Suspense>
                  )}
                </UploadsProvider>
              </RegistryProvider>
            </ToastProvider>
          </WritesContext>
        </LiveProvider>
      </QueryClientProvider>
    </ClientProvider>
  )
}

/** Lets the node prepare for a search while the search screen's code loads. */
function WarmUpSearch() {
  const warmUp = useWarmUpSearch()
  useEffect(warmUp, [warmUp])
  return null
}

/** Preloads the library and the palette, so that they open instantly. */
function Preload() {
  usePreload(lazyLibrary.begin, 0)
  usePreload(lazyPalette.begin, preloadDelayMs)
  return null
}
