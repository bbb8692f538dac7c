import { lazy, Suspense, useEffect, useSyncExternalStore } from 'react'
import { Router } from 'wouter'
import type { Client } from '../client.ts'
import { Failed } from '../screens/gate/failed.tsx'
import { NeedsHttps } from '../screens/gate/needs-https.tsx'
import { Offline } from '../screens/gate/offline.tsx'
import { SignedOut } from '../screens/gate/signed-out.tsx'
import { Starting } from '../screens/gate/starting.tsx'
import { ClockProvider, type Now } from './clock.tsx'
import type { Drafts } from './drafts.ts'
import { DraftsProvider, useDrafts } from './drafts-context.tsx'
import type { Host } from './host.ts'
import { HostProvider } from './host-context.tsx'
import { LanguageProvider } from './language/language.tsx'
import { navigateBelowLayers } from './layers.ts'
import { OfflineProvider, type OfflineServices, useOfflineState } from './offline-context.tsx'
import { applyPreferences, type PreferenceManager, usePreferences } from './preferences.ts'
import { PreferenceProvider } from './preferences-context.tsx'
import { type Random, RandomProvider } from './random-context.tsx'
import { KeysGate } from './session/keys-gate.tsx'
import { NodeGate } from './session/node-gate.tsx'
import type { Session } from './session/session.ts'
import { SessionProvider } from './session/session-context.tsx'
import { AppBoundary } from './shell/error-screens.tsx'
import { SignedIn } from './signed-in.tsx'
import { clearTabPositions } from './tab-positions.ts'

const Pair = lazy(() => import('../screens/pair/pair.tsx'))

/** The root component. The desktop window has no `session`: the main process authenticates its requests. */
export function App(props: {
  session: Session | undefined
  client: Client
  /** Undefined on desktop, where the node is local. */
  offline: OfflineServices | undefined
  host: Host
  keeper: PreferenceManager
  drafts: Drafts
  now: Now
  random: Random
}) {
  const { session, client, offline, host, keeper, drafts, now, random } = props
  const preferences = usePreferences(keeper)
  useEffect(() => applyPreferences(preferences, document.documentElement), [preferences])
  return (
    <ClockProvider value={now}>
      <RandomProvider value={random}>
        <HostProvider value={host}>
          <PreferenceProvider value={keeper}>
            <LanguageProvider language={preferences.language} usesServer={preferences.homeServer === 'here'}>
              <Router aroundNav={navigateBelowLayers}>
                <AppBoundary>
                  <DraftsProvider value={drafts}>
                    <SessionProvider value={session}>
                      <OfflineProvider value={offline}>
                        {session ? (
                          <Gate session={session} client={client} />
                        ) : (
                          <KeysGate host={host}>
                            <NodeGate host={host}>
                              <SignedIn client={client} />
                            </NodeGate>
                          </KeysGate>
                        )}
                      </OfflineProvider>
                    </SessionProvider>
                  </DraftsProvider>
                </AppBoundary>
              </Router>
            </LanguageProvider>
          </PreferenceProvider>
        </HostProvider>
      </RandomProvider>
    </ClockProvider>
  )
}

/** Picks the screen for the session state. */
function Gate({ session, client }: { session: Session; client: Client }) {
  const currentState = useSyncExternalStore(session.subscribe, () => session.currentState)
  const again = () => void session.start()
  const { state } = useOfflineState()
  // Clear in an effect, because screens save their position when they unmount.
  const left = currentState.state === 'signed-out'
  const drafts = useDrafts()
  useEffect(() => {
    if (!left) return
    clearTabPositions()
    drafts.forget()
  }, [left, drafts])
  // Signing in and pairing make keys, which browsers allow only in a secure context.
  if (window.isSecureContext === false) return <NeedsHttps />
  // A paired device shows its copy without waiting for the node.
  if (state === 'on' && (currentState.state === 'offline' || currentState.state === 'starting'))
    return <SignedIn client={client} />
  switch (currentState.state) {
    case 'starting':
      return <Starting />
    case 'signed-in':
      return <SignedIn client={client} />
    case 'signed-out':
      return <SignedOut why={currentState.why} pair={() => session.pair()} />
    case 'pairing':
      return (
        <Suspense fallback={<Starting />}>
          {/* The key resets the screen for each new link. */}
          <Pair key={currentState.secret} session={session} secret={currentState.secret} />
        </Suspense>
      )
    case 'offline':
      return <Offline again={again} />
    case 'failed':
      return <Failed error={currentState.error} again={again} />
  }
}
