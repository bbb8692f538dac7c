/** Opens, focuses and restores the library windows, and sends them events. */
import { app, type BrowserWindow, screen } from 'electron'
import type { ShellEvent } from '../../node-core/contract/desktop/shell.ts'
import { shellChannels } from '../../node-core/contract/desktop/shell-names.ts'
import { pageOrigin } from './policy.ts'
import { present, whenReady } from './window.ts'
import {
  cascadeFrom,
  defaultWindowState,
  onScreen,
  pathOf,
  readWindows,
  type WindowState,
  writeWindows,
  zoomed,
} from './window-state.ts'

export interface Windows {
  /** Opens a new window at a route, offset from the focused window. */
  open(path?: string): BrowserWindow
  /** Focuses the last used window, or restores the saved windows if none is open, then navigates to `path`. */
  show(path?: string): BrowserWindow
  /** The window that was used last. */
  latest(): BrowserWindow | undefined
  /** All windows, including a hidden preloaded one. */
  all(): readonly BrowserWindow[]
  /** Preloads a hidden window for a limited time, so the next one opens instantly. */
  prepare(): void
  /** Whether this is the hidden preloaded window. */
  isSpare(window: BrowserWindow): boolean
  /** Sends an event to a window, queuing it until the renderer is listening. */
  tell(window: BrowserWindow, event: ShellEvent): void
  /** Marks a renderer as listening until its next reload. */
  listening(window: BrowserWindow): void
  /** Records that the user cancelled quitting. */
  stayed(): void
  zoom(step: 1 | 0 | -1): void
  /** Calls `listener` with each window that is opened from now on. */
  onOpened(listener: (window: BrowserWindow) => void): void
}

export interface WindowDeps {
  /** Path of the window state file. */
  readonly file: string
  /** Creates a window that shows itself after its first paint, unless `unseen`. */
  create(state: WindowState, unseen: boolean): BrowserWindow
  /** Calls `work` after `milliseconds`. Returns a cancel function. */
  later(milliseconds: number, work: () => void): () => void
}

/** Delay before saving window state, in milliseconds. */
const saveDelayMs = 1000
/** Milliseconds until an unused preloaded window is destroyed to free memory. */
const spareLifetimeMs = 10 * 60_000

export function createWindows({ file, create, later }: WindowDeps): Windows {
  let kept = readWindows(file)
  let quitting = false
  let cancelWrite: (() => void) | undefined
  /** Open windows, most recently used last. */
  let open: BrowserWindow[] = []
  /** The hidden preloaded window. */
  let spare: { window: BrowserWindow; mode: WindowState['mode'] } | undefined
  const drawn = new WeakSet<BrowserWindow>()
  const firstPaths = new WeakMap<BrowserWindow, string>()
  const waiting = new Map<BrowserWindow, ShellEvent[] | 'listens'>()
  const opened = new Set<(window: BrowserWindow) => void>()

  const write = () => {
    cancelWrite?.()
    cancelWrite = undefined
    // With no window open, keep the state saved when the last one closed.
    if (open.length > 0) kept = { ...kept, windows: open.map((window) => stateOf(window, firstPaths.get(window))) }
    writeWindows(file, kept)
  }
  const writeSoon = () => {
    if (!quitting) cancelWrite ??= later(saveDelayMs, write)
  }
  app.on('before-quit', () => {
    if (!quitting) write()
    quitting = true
  })

  const add = (state: WindowState, unseen = false): BrowserWindow => {
    const window = create(state, unseen)
    const { webContents: contents } = window
    if (unseen) spare = { window, mode: state.mode }
    else open.push(window)
    waiting.set(window, [])
    firstPaths.set(window, state.path)
    whenReady(window, () => {
      drawn.add(window)
      // It was the preloaded window, and was asked for before it was ready.
      if (unseen && spare?.window !== window) present(window, state.mode)
    })
    window.on('focus', () => {
      open = [...open.filter((one) => one !== window), window]
    })
    window.on('resize', writeSoon)
    window.on('move', writeSoon)
    window.on('close', (event) => {
      // Save the last window for the next launch. Windows closed earlier are not restored.
      if (!quitting && !event.defaultPrevented && open.length === 1) write()
    })
    window.on('closed', () => {
      if (spare?.window === window) spare = undefined
      open = open.filter((one) => one !== window)
      waiting.delete(window)
      if (open.length > 0) writeSoon()
    })
    contents.on('did-finish-load', () => contents.setZoomLevel(kept.zoom))
    contents.on('did-navigate-in-page', writeSoon)
    contents.on('did-navigate', () => {
      if (waiting.get(window) === 'listens') waiting.set(window, [])
    })
    for (const listener of opened) listener(window)
    return window
  }
  const areas = () => screen.getAllDisplays().map((display) => display.workArea)
  const restore = (): BrowserWindow => {
    const windows = kept.windows.map((state) => add(onScreen(state, areas())))
    return windows.at(-1) ?? add(defaultWindowState)
  }
  const takeSpare = (): BrowserWindow | undefined => {
    if (!spare) return undefined
    const { window, mode } = spare
    spare = undefined
    open.push(window)
    if (drawn.has(window)) present(window, mode)
    return window
  }
  const tell: Windows['tell'] = (window, event) => {
    const queue = waiting.get(window)
    if (queue === 'listens') window.webContents.send(shellChannels.event, event)
    else queue?.push(event)
  }

  return {
    open(path = '/') {
      const last = open.at(-1)
      const place = last ? cascadeFrom(last.getNormalBounds()) : (kept.windows.at(-1) ?? defaultWindowState)
      return add(onScreen({ ...defaultWindowState, ...place, mode: 'normal', path }, areas()))
    },
    show(path) {
      const window = open.at(-1) ?? takeSpare() ?? restore()
      if (window.isMinimized()) window.restore()
      // A new window shows itself after its first paint.
      if (drawn.has(window)) window.show()
      if (path !== undefined) tell(window, { type: 'go', path })
      return window
    },
    latest: () => open.at(-1),
    all: () => (spare ? [...open, spare.window] : open),
    prepare() {
      // Skip if several windows are saved: preloading one would drop the others from the saved state.
      if (spare || open.length > 0 || quitting || kept.windows.length > 1) return
      const window = add(onScreen(kept.windows.at(-1) ?? defaultWindowState, areas()), true)
      later(spareLifetimeMs, () => spare?.window === window && window.destroy())
    },
    isSpare: (window) => spare?.window === window,
    tell,
    listening(window) {
      const queue = waiting.get(window)
      if (queue === undefined || queue === 'listens') return
      waiting.set(window, 'listens')
      for (const event of queue) tell(window, event)
    },
    stayed() {
      quitting = false
    },
    zoom(step) {
      kept = { ...kept, zoom: zoomed(kept.zoom, step) }
      for (const { webContents } of open) webContents.setZoomLevel(kept.zoom)
      writeSoon()
    },
    onOpened(listener) {
      opened.add(listener)
    },
  }
}

/** A window can be shown, and closed, before its page has loaded. It then keeps `firstPath`. */
function stateOf(window: BrowserWindow, firstPath = '/'): WindowState {
  const url = window.webContents.getURL()
  const mode = window.isFullScreen() ? 'full-screen' : window.isMaximized() ? 'maximized' : 'normal'
  return { ...window.getNormalBounds(), mode, path: url.startsWith(pageOrigin) ? pathOf(url) : firstPath }
}
