/** Tells `npm start` whether the window that it asked for has loaded. */
import type { WebContents } from 'electron'
import { type StartReport, writeStartReport } from '../install/start-report.ts'
import type { Windows } from './windows.ts'

export interface LoadReports {
  /** Records that the UI runs in this window. */
  loaded(contents: WebContents): void
  /** Writes a report into `folder` once the window has loaded or failed. Without a window, reports success at once. */
  report(folder: string, contents: WebContents | undefined): void
}

export function createLoadReports(windows: Pick<Windows, 'onOpened'>): LoadReports {
  const results = new WeakMap<WebContents, StartReport>()
  const waiting = new WeakMap<WebContents, string[]>()
  function settle(contents: WebContents, result: StartReport): void {
    results.set(contents, result)
    for (const folder of waiting.get(contents) ?? []) writeStartReport(folder, result)
    waiting.delete(contents)
  }
  windows.onOpened(({ webContents: contents }) =>
    contents.on('render-process-gone', (_, { reason, exitCode }) =>
      settle(contents, { failure: `The window’s process ended (${reason}, code ${exitCode}).` }),
    ),
  )
  return {
    loaded: (contents) => settle(contents, {}),
    report(folder, contents) {
      const result = contents && results.get(contents)
      if (contents && !result) waiting.set(contents, [...(waiting.get(contents) ?? []), folder])
      else writeStartReport(folder, result ?? {})
    },
  }
}
