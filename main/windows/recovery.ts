/** When a window's page ends or hangs. */
import { type BrowserWindow, dialog } from 'electron'
import type { Words } from '../messages/index.ts'
import { createCrashes } from './crashes.ts'
import { pageOrigin } from './policy.ts'

export interface RecoveryDeps {
  readonly words: () => Words
  /** Milliseconds since 1970. */
  readonly now: () => number
}

/** Loads the page again where it ended; after the third time it explains, and the person decides. */
export function recover(window: BrowserWindow, { words, now }: RecoveryDeps): void {
  const { webContents: contents } = window
  const crashes = createCrashes(now)
  const explain = async () => {
    const say = words()
    const { response } = await dialog.showMessageBox(window, {
      type: 'error',
      message: say('crash.title'),
      detail: say('crash.text'),
      buttons: [say('crash.again'), say('crash.close')],
      cancelId: 1,
    })
    if (window.isDestroyed()) return
    if (response === 1) return window.destroy()
    crashes.forget()
    void window.loadURL(`${pageOrigin}/`)
  }
  contents.on('render-process-gone', (_, { reason }) => {
    if (reason === 'clean-exit') return
    if (crashes.next() === 'explain') void explain()
    // Electron has not yet put the old page away.
    else setImmediate(() => window.isDestroyed() || contents.reload())
  })

  let hanging: AbortController | undefined
  const ask = async (signal: AbortSignal) => {
    const say = words()
    const { response } = await dialog.showMessageBox(window, {
      type: 'warning',
      message: say('hang.title'),
      detail: say('hang.text'),
      buttons: [say('hang.wait'), say('hang.reload')],
      cancelId: 0,
      signal,
    })
    hanging = undefined
    // A page that does not answer cannot be asked to leave.
    if (response === 1 && !signal.aborted && !window.isDestroyed()) contents.forcefullyCrashRenderer()
  }
  window.on('unresponsive', () => {
    if (hanging) return
    hanging = new AbortController()
    void ask(hanging.signal)
  })
  window.on('responsive', () => hanging?.abort())
}
