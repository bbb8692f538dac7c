/** Writes a crash report when a renderer exits unexpectedly. */
import type { CrashReports } from '../node/crash-reports.ts'
import type { Windows } from '../windows/windows.ts'

export function reportWindows(windows: Pick<Windows, 'onOpened'>, reports: CrashReports, now: () => number): void {
  windows.onOpened(({ webContents }) => {
    webContents.on('render-process-gone', (_, { reason, exitCode }) => {
      // Skip exits that the app caused, such as killing an unresponsive renderer.
      if (reason !== 'clean-exit' && reason !== 'killed')
        reports.write({ what: 'window', at: now(), code: exitCode, ran: null, ready: true, words: '' })
    })
  })
}
