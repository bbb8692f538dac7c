/** The app icon badge: a count, or a taskbar overlay dot on Windows. */
import type { App, BrowserWindow, NativeImage } from 'electron'

export interface BadgeDeps {
  readonly platform: NodeJS.Platform
  readonly app: Pick<App, 'setBadgeCount' | 'on'>
  readonly windows: () => readonly Pick<BrowserWindow, 'setOverlayIcon'>[]
  readonly dot: () => NativeImage
  /** Screen reader label for the dot. */
  readonly words: () => string
}

/** Returns a function that sets the badge count. */
export function createBadge({ platform, app, windows, dot, words }: BadgeDeps): (count: number) => void {
  if (platform !== 'win32') return (count) => void app.setBadgeCount(count)
  let waits = false
  const mark = (window: Pick<BrowserWindow, 'setOverlayIcon'>) =>
    window.setOverlayIcon(waits ? dot() : null, waits ? words() : '')
  // A window has a taskbar button only while visible.
  app.on('browser-window-created', (_, window) => window.on('show', () => mark(window)))
  return (count) => {
    if (waits === count > 0) return
    waits = count > 0
    for (const window of windows()) mark(window)
  }
}

/** Draws a dot as a BGRA bitmap. */
export function dotBitmap(size: number): Buffer {
  const middle = (size - 1) / 2
  return Buffer.concat(
    Array.from({ length: size * size }, (_, at) => {
      const away = Math.hypot((at % size) - middle, Math.floor(at / size) - middle)
      // Antialias over one pixel, with premultiplied alpha.
      const opacity = Math.min(1, Math.max(0, size / 2 - away))
      return Buffer.from([0x1d, 0x30, 0xc9, 0xff].map((value) => Math.round(value * opacity)))
    }),
  )
}
