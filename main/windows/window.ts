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
