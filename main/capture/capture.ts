/** Quick capture: a small always-on-top window opened by a global shortcut. */
import { app, type BrowserWindow, globalShortcut } from 'electron'
import { captureWindowPath } from '../../node-core/contract/desktop/shell-capture.ts'
import type { ShellHandlers } from '../shell/dispatch.ts'
import { defaultWindowState, type WindowState } from '../windows/window-state.ts'
import { createShortcut } from './shortcut.ts'

export interface CaptureDeps {
  /** Path of the shortcut settings file. */
  readonly file: string
  readonly wayland: boolean
  /** Creates a window that shows itself after its first paint. */
  readonly create: (state: WindowState) => BrowserWindow
  /** Attaches crash recovery and the unsaved-changes prompt. */
  readonly care: (window: BrowserWindow) => void
}
export interface Capture {
  readonly handlers: Pick<
    ShellHandlers<{ sender: Electron.WebContents }>,
    'capture.close' | 'capture.shortcut' | 'capture.choose'
  >
  /** Opens the capture window, or focuses the existing one with its text intact. */
  open(): void
}

const size = { width: 520, height: 420 }

export function createCapture({ file, wayland, create, care }: CaptureDeps): Capture {
  let window: BrowserWindow | undefined
  const make = (): BrowserWindow => {
    const made = create({ ...defaultWindowState, ...size, path: captureWindowPath })
    made.setAlwaysOnTop(true)
    made.setSkipTaskbar(true)
    made.once('closed', () => {
      window = undefined
    })
    care(made)
    return made
  }
  const open = () => {
    // A new window shows itself after its first paint.
    if (!window) window = make()
    else {
      if (window.isMinimized()) window.restore()
      window.show()
      window.focus()
    }
  }
  const shortcut = createShortcut({ file, system: globalShortcut, wayland, pressed: open })
  app.on('will-quit', () => globalShortcut.unregisterAll())
  return {
    open,
    handlers: {
      'capture.close': (_, { sender }) => {
        if (window?.webContents === sender) window.close()
      },
      'capture.shortcut': () => shortcut.state(),
      'capture.choose': ({ keys }) => shortcut.choose(keys),
    },
  }
}
