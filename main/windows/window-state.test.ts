import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { fileFolder } from '../../tests/kit/cleanup.ts'
import { defaultWindowState, onScreen, pathOf, readWindows, writeWindows, zoomed } from './window-state.ts'

const folder = fileFolder()
const screen = { x: 0, y: 0, width: 1920, height: 1080 }

it('reads back each window’s position, size and URL path unchanged after saving them to a file', () => {
  const file = join(folder, 'windows.json')
  const state = {
    zoom: 0.5,
    windows: [
      { x: -20, y: 30, width: 800, height: 600, mode: 'maximized' as const, path: '/c/abc?unit=abc-0' },
      { width: 400, height: 600, mode: 'normal' as const, path: '/settings/backup' },
    ],
  }
  writeWindows(file, state)
  expect(readWindows(file)).toEqual(state)
})

it('starts with one default-size window when the saved window state file is missing or invalid', () => {
  const damaged = join(folder, 'damaged.json')
  for (const text of [
    '',
    '{',
    '[]',
    '{"windows":[]}',
    '{"windows":[{"width":"x","height":1}]}',
    '{"windows":[{"width":1,"height":1}]}',
  ]) {
    writeFileSync(damaged, text)
    expect(readWindows(damaged), text).toEqual({ zoom: 0, windows: [defaultWindowState] })
  }
  expect(readWindows(join(folder, 'none.json'))).toEqual({ zoom: 0, windows: [defaultWindowState] })
})

it('reopens a window on the app’s start page when the window’s saved URL path is invalid or points outside the app', () => {
  const odd = join(folder, 'odd.json')
  for (const path of ['//evil.example/', 'https://evil.example/', '/c/a#b', '/c/"', `/${'a'.repeat(600)}`, 7]) {
    writeFileSync(odd, JSON.stringify({ zoom: 'x', windows: [{ ...defaultWindowState, path, mode: 'upside-down' }] }))
    expect(readWindows(odd)).toEqual({ zoom: 0, windows: [defaultWindowState] })
  }
})

it('saves only the path and query of a window’s URL, and saves “/” for an invalid URL', () => {
  expect(pathOf('app://vivim/c/abc?unit=abc-0#x')).toBe('/c/abc?unit=abc-0')
  for (const url of ['app://vivim//evil', 'app://vivim/c/%2f', 'nonsense', '']) expect(pathOf(url)).toBe('/')
})

it('discards a saved window position that is outside every connected display', () => {
  const place = { ...defaultWindowState, x: 2000, y: 100, width: 800, height: 600 }
  const { x: _, y: __, ...without } = place
  expect(onScreen(place, [screen])).toEqual(without)
  expect(onScreen(place, [screen, { ...screen, x: 1920 }])).toEqual(place)
  expect(onScreen({ ...place, x: 100, y: -50 }, [screen])).toEqual(without)
  expect(onScreen(without, [screen])).toEqual(without)
})

it('changes a window’s zoom level in steps of 0.5, and keeps it between -3 and 5', () => {
  expect(zoomed(0, 1)).toBe(0.5)
  expect(zoomed(5, 1)).toBe(5)
  expect(zoomed(-3, -1)).toBe(-3)
  expect(zoomed(2, 0)).toBe(0)
})
