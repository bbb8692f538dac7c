/** Entry point. Removes the sign-in secret from the URL first, then renders the app. */
import type { ComponentProps, ReactNode } from 'react'
import { createRoot } from 'react-dom/client'
import { z } from 'zod'
import { App } from './app/app.tsx'
import { ignoreComposingEnter } from './app/composing.ts'
import { createDrafts } from './app/drafts.ts'
import { entryKey } from './app/entry-state.ts'
import { hostOf } from './app/host.ts'
import { chosenLanguage } from './app/language/language.tsx'
import { closeLayersOnBack } from './app/layers.ts'
import { reloadWhenDatabaseIsLost } from './app/lost-database.ts'
import { followKeyboard } from './app/on-screen-keyboard.ts'
import { OwnFiles } from './app/own-files.ts'
import { applyPreferences, loadPreferences } from './app/preferences.ts'
import { browserName, takeSecret } from './app/session/location.ts'
import { reloadBetweenSignIns } from './app/session/one-account.ts'
import { createSession } from './app/session/session.ts'
import type { StoredSession } from './app/session/session-key.ts'
import { receiveShares } from './app/share-target.ts'
import { mayStartAtFeed } from './app/shell/start-page.ts'
import { clearEntryPositions } from './app/tab-positions.ts'
import { createClient, type Fetch } from './client.ts'
import { createConnection } from './connection/connection.ts'
import { desktopTransport } from './desktop-transport.ts'
import { followPresses } from './device/follow-presses.ts'
import { keepInstallPrompt } from './device/install-prompt.ts'
import type { PairedDevice } from './device/key.ts'
import type { PendingPairing } from './device/pairing.ts'
import { loadMessages } from './messages/index.ts'
import { createWorkerInstaller } from './offline/install.ts'
import { createOffline } from './offline/offline.ts'
import { lazyLibrary } from './screens/library/library-part.ts'
import { storeInIndexedDb } from './stored-value.ts'
import '../node-core/view/styles/tokens.css'
import '../node-core/view/styles/base.css'
import '@fontsource-variable/inter/wght.css'
import './styles/app.css'

// Schemas are compiled with `new Function` otherwise, which the page's content policy forbids.
z.config({ jitless: true })

const entry = takeSecret(location, history)
const [loaded] = performance.getEntriesByType('navigation')
// A fresh navigation resets saved positions, even for the same history entry.
if (loaded instanceof PerformanceNavigationTiming && loaded.type === 'navigate') clearEntryPositions(entryKey())
const send: Fetch = (input, init) => fetch(input, init)
const newRequest = () => new XMLHttpRequest()
const now = () => Date.now()
const random = (length: number) => crypto.getRandomValues(new Uint8Array(length))
const host = hostOf(window)
const drafts = createDrafts(host, window)
ignoreComposingEnter(window)
closeLayersOnBack()
receiveShares(navigator.serviceWorker)
followKeyboard(window.visualViewport, document.documentElement)
void start()

async function start(): Promise<void> {
  const container = document.getElementById('root')
  if (!container) throw new Error('The page has no place for the app.')
  const keeper = await loadPreferences(host.preferences)
  // Apply before the first render to avoid flashing the wrong theme.
  applyPreferences(keeper.current, document.documentElement)
  // The catalogue loads while the session starts.
  loadMessages(chosenLanguage(keeper.current.language)).catch(() => {})
  const root = createRoot(container)
  const render = (page: ReactNode): void => root.render(<OwnFiles value={send}>{page}</OwnFiles>)
  if (/^\/s\/[a-z0-9]{26}$/.test(location.pathname)) {
    const { LinkViewer } = await import('./screens/link/link-viewer.tsx')
    render(<LinkViewer fetch={send} random={random} now={now} language={keeper.current.language} />)
    return
  }
  // The library loads beside the catalogue, unless that could delay the feed. A failure shows when it is used.
  if (!mayStartAtFeed(location.pathname, keeper.current)) lazyLibrary.begin().catch(() => {})
  const show = (reach: Pick<ComponentProps<typeof App>, 'session' | 'client' | 'offline'>) =>
    render(<App {...reach} host={host} keeper={keeper} drafts={drafts} now={now} random={random} />)
  if (host.access) {
    const desktop = desktopTransport(send, random)
    show({ session: undefined, client: createClient(desktop.send, host.access, desktop.newRequest), offline: undefined })
    return
  }
  keepInstallPrompt()
  followPresses(now)
  const connection = createConnection(send, storeInIndexedDb<PairedDevice>(indexedDB, 'vivim-device', 'device'))
  const { device } = connection
  const store = storeInIndexedDb<StoredSession>(indexedDB, 'vivim', 'session')
  const session = createSession({
    fetch: connection.fetch,
    store,
    device,
    pending: storeInIndexedDb<PendingPairing>(indexedDB, 'vivim-pairing', 'pairing'),
    name: browserName(navigator.userAgent),
    tabs: new BroadcastChannel('vivim-session'),
  })
  const base = createClient(connection.fetch, session, () => (connection.isPlain() ? newRequest() : undefined))
  const install = createWorkerInstaller(navigator.serviceWorker, () => location.reload())
  const onOpenFailure = reloadWhenDatabaseIsLost({
    drafts,
    storage: () => sessionStorage,
    typed: () => [...document.querySelectorAll('textarea')].map(({ value }) => value),
    now,
    reload: () => location.reload(),
  })
  const offline = createOffline({
    base,
    device,
    install,
    wanted: () => keeper.current.holds,
    async load(kept, onStats) {
      const { openLayer } = await import('./offline/layer.ts')
      const { storage, locks } = navigator
      const before = keeper.current.held
      if (!before) keeper.change({ held: true })
      return await openLayer({
        base,
        device: kept,
        now,
        random,
        storage,
        locks,
        sendLater: install.sendLater,
        keepsAll: () => keeper.current.keepsAll,
        onStats,
        onOpenFailure,
        before,
      })
    },
    async erase() {
      await (await import('./offline/database.ts')).removeDatabase()
      keeper.change({ held: false })
    },
  })
  reloadBetweenSignIns(session, {
    erase(why) {
      // Reset first, so a reload does not mistake the removal for eviction.
      keeper.change({ held: false, signedOut: why })
      return Promise.allSettled([offline.remove(why === 'revoked' || why === 'forgotten'), install.endPush()])
    },
    canReload: async () =>
      !(await store.load()) &&
      !(await device.load()) &&
      (await send('/', { cache: 'no-store' }).catch(() => undefined))?.ok === true,
    reload() {
      root.unmount()
      location.reload()
    },
  })
  session.subscribe(() => {
    if (session.currentState.state !== 'signed-in') return
    if (keeper.current.signedOut) keeper.change({ signedOut: undefined })
    // Requests wait while this opens, and only a paired browser has anything to open.
    if (connection.state.device) void offline.open(session.device).then(async () => (await offline.layer())?.retry())
    if (session.device)
      import('./connection/peer-addresses.ts')
        // biome-ignore lint/plugin: reads the node's addresses, outside any component.
        .then(({ learnPeerAddresses }) => learnPeerAddresses(base.call, connection))
        .catch(() => {})
    // Signed in by link without a device key, so stop reporting the cache as evicted.
    if (keeper.current.held) void device.load().then((kept) => kept ?? keeper.change({ held: false }))
  })
  for (const event of ['online', 'focus']) window.addEventListener(event, async () => (await offline.layer())?.retry())
  show({ session, client: offline.client, offline: { offline, install, connection } })
  void offline.open()
  void session.start(entry)
  // A second link that is opened in the same tab changes only the fragment.
  window.addEventListener('hashchange', () => {
    const next = takeSecret(location, history)
    if (next !== undefined) void session.start(next)
  })
}
