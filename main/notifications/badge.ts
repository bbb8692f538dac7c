/** The mark on the app's picture when something waits for the person: a number, or on Windows a dot on the windows' buttons. */
import type { App, BrowserWindow, NativeImage } from 'electron'

export interface BadgeDeps {
  readonly platform: NodeJS.Platform
  readonly app: Pick<App, 'setBadgeCount' | 'on'>
  readonly windows: () => readonly Pick<BrowserWindow, 'setOverlayIcon'>[]
  readonly dot: () => NativeImage
  /** What a screen reader says for the dot. */
  readonly words: () => string
}

/** Answers a function that shows how much waits. */
export function createBadge({ platform, app, windows, dot, words }: BadgeDeps): (count: number) => void {
  if (platform !== 'win32') return (count) => void app.setBadgeCount(count)
  let waits = false
  const mark = (window: Pick<BrowserWindow, 'setOverlayIcon'>) =>
    window.setOverlayIcon(waits ? dot() : null, waits ? words() : '')
  // A window has a button only while it is to be seen.
  app.on('browser-window-created', (_, window) => window.on('show', () => mark(window)))
  return (count) => {
    if (waits === count > 0) return
    waits = count > 0
    for (const window of windows()) mark(window)
  }
}

/** A round dot as Electron takes bitmaps: blue, green, red and opacity of each pixel. */
export function dotBitmap(size: number): Buffer {
  const middle = (size - 1) / 2
  return Buffer.concat(
    Array.from({ length: size * size }, (_, at) => {
      const away = Math.hypot((at % size) - middle, Math.floor(at / size) - middle)
      // The edge is as soft as one pixel. Colours are multiplied by the opacity.
      const opacity = Math.min(1, Math.max(0, size / 2 - away))
      return Buffer.from([0x1d, 0x30, 0xc9, 0xff].map((value) => Math.round(value * opacity)))
    }),
  )
}
