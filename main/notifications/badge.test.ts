import { EventEmitter } from 'node:events'
import { expect, it } from 'vitest'
import { type BadgeDeps, createBadge, dotBitmap } from './badge.ts'

/** A window whose button in the task bar is there only while it is shown. */
class Window extends EventEmitter {
  marked = ''
  setOverlayIcon = (icon: unknown, words: string) => {
    this.marked = icon ? words : ''
  }
}
function stage(platform: NodeJS.Platform) {
  const counts: number[] = []
  const windows = [new Window()]
  const app = Object.assign(new EventEmitter(), { setBadgeCount: (count = 0) => counts.push(count) > 0 })
  const badge = createBadge({
    platform,
    app: app as unknown as BadgeDeps['app'],
    windows: () => windows,
    dot: () => ({}) as ReturnType<BadgeDeps['dot']>,
    words: () => 'look here',
  })
  return { app, badge, counts, windows }
}

it('sets the app icon’s badge count to the given number on Linux, without marking any window', () => {
  const { badge, counts, windows } = stage('linux')
  badge(3)
  badge(0)
  expect(counts).toEqual([3, 0])
  expect(windows[0]?.marked).toBe('')
})

it('shows the badge on Windows as a dot on each window’s taskbar button, including windows opened after the badge was set', () => {
  const { app, badge, windows } = stage('win32')
  badge(2)
  const later = new Window()
  app.emit('browser-window-created', {}, later)
  later.emit('show')
  windows.push(later)
  expect(windows.map(({ marked }) => marked)).toEqual(['look here', 'look here'])
  badge(0)
  expect(windows.map(({ marked }) => marked)).toEqual(['', ''])
})

it('draws the taskbar badge as a circle: opaque in the middle, transparent in the corners', () => {
  const bitmap = dotBitmap(16)
  expect(bitmap).toHaveLength(16 * 16 * 4)
  const opacityAt = (x: number, y: number) => bitmap[(y * 16 + x) * 4 + 3]
  expect([opacityAt(8, 8), opacityAt(0, 0), opacityAt(15, 15)]).toEqual([255, 0, 0])
})
