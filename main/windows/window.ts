/** One window: sandboxed, without Node, and nowhere to go but the app's own page. */
import { join } from 'node:path'
import { app, BrowserWindow, type Session } from 'electron'
import { pageOrigin } from './policy.ts'
import type { WindowState } from './window-state.ts'

/**
 * Makes a window on `session`, as `state` says; it shows itself once there is something to see.
 * @param unseen it does not: somebody calls `present` when it is wanted
 */
export function createWindow(session: Session, { mode, path, ...place }: WindowState, unseen = false): BrowserWindow {
  const window = new BrowserWindow({
    ...place,
    minWidth: 360,
    minHeight: 320,
    show: false,
    fullscreen: mode === 'full-screen' && !unseen,
    // A Mac takes `fullscreen: false` to mean never.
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
      // In the languages that the session says: see `main/spelling`.
      spellcheck: true,
    },
  })
  if (!unseen) window.once('ready-to-show', () => present(window, mode))
  void window.loadURL(pageOrigin + path)
  return window
}

/** Shows a window for the first time. */
export function present(window: BrowserWindow, mode: WindowState['mode']): void {
  if (mode === 'maximized') window.maximize()
  if (mode === 'full-screen' && !window.isFullScreen()) window.setFullScreen(true)
  window.show()
}
