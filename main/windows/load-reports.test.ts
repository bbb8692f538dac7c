import { EventEmitter } from 'node:events'
import type { BrowserWindow, WebContents } from 'electron'
import { expect, it } from 'vitest'
import { testFolder } from '../../tests/kit/cleanup.ts'
import { readStartReport } from '../install/start-report.ts'
import { createLoadReports } from './load-reports.ts'

function waitForWindow() {
  const webContents = new EventEmitter() as WebContents
  const loads = createLoadReports({ onOpened: (listener) => listener({ webContents } as BrowserWindow) })
  const folder = testFolder()
  loads.report(folder, webContents)
  return { webContents, loads, read: () => readStartReport(folder) }
}

it('reports nothing until the window has loaded', () => {
  const { webContents, loads, read } = waitForWindow()
  expect(read()).toBeUndefined()
  loads.loaded(webContents)
  expect(read()).toEqual({})
})

it('reports a window whose process ends before it has loaded', () => {
  const { webContents, read } = waitForWindow()
  webContents.emit('render-process-gone', {}, { reason: 'launch-failed', exitCode: 18 })
  expect(read()?.failure).toContain('launch-failed, code 18')
})
