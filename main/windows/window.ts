/** Creates a sandboxed window without Node.js integration. */
import { join } from 'node:path'
import { app, BrowserWindow, type Session } from 'electron'
import { pageOrigin } from './policy.ts'
import type { WindowState } from './window-state.ts'

/**
 * Creates a window that shows itself after its first paint.
 * @param unseen keep it hidden until `present` is called
 */
export function createWindow(session: Session, { mode, path, ...place }: WindowState, unseen = false): BrowserWindow {
  const window = new BrowserWindow({
    ...place,
    minWidth: 360,
    minHeight: 320,
    show: false,
    fullscreen: mode === 'full-screen' && !unseen,
    // Otherwise macOS treats `fullscreen: false` as disabling full screen.
    fullscreenable: true,
    title: 'VIVIM',
    autoHideMenuBar: true,
    webPreferences: {
      session,
      preload: join(import.meta.dirname, '../preload/preload.cjs'),
      additionalArguments: [`--vivim-version=${app.getVersion()}`],
      contextIsolation: true,
      sandbox: true,
      nodeIntegration: false,
      webviewTag: false,
      navigateOnDragDrop: false,
      // Languages are set on the session. See `main/spelling`.
      spellcheck: true,
    },
  })
  if (!unseen) whenReady(window, () => present(window, mode))
  void window.loadURL(pageOrigin + path)
  return window
}

/** How long a new window stays hidden at most, in milliseconds. */
const readyTimeoutMs = 2000

/**
 * Calls `listener` once, when a new window can be shown, unless it was closed. That is its first paint, but on Wayland a hidden
 * window is never painted (electron/electron#48859). The timer covers a page that does not load.
 */
export function whenReady(window: BrowserWindow, listener: () => void): void {
  let isCalled = false
  const ready = () => {
    if (isCalled || window.isDestroyed()) return
    isCalled = true
    listener()
  }
  window.once('ready-to-show', ready)
  if (process.platform === 'linux') window.webContents.once('did-finish-load', ready)
  setTimeout(ready, readyTimeoutMs)
}

/** Shows a window for the first time. */
export function present(window: BrowserWindow, mode: WindowState['mode']): void {
  if (mode === 'maximized') window.maximize()
  if (mode === 'full-screen' && !window.isFullScreen()) window.setFullScreen(true)
  window.show()
}
