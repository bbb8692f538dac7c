/** Handles renderer crashes and hangs. */
import { type BrowserWindow, dialog } from 'electron'
import type { Words } from '../messages/index.ts'
import { createCrashes } from './crashes.ts'
import { pageOrigin } from './policy.ts'

export interface RecoveryDeps {
  readonly words: () => Words
  /** Milliseconds since 1970. */
  readonly now: () => number
}

/** Reloads a crashed renderer. After the third crash, asks the user whether to retry or close. */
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
    // Deferred until Electron has cleaned up the old renderer.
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
    // An unresponsive renderer cannot unload, so kill it.
    if (response === 1 && !signal.aborted && !window.isDestroyed()) contents.forcefullyCrashRenderer()
  }
  window.on('unresponsive', () => {
    if (hanging) return
    hanging = new AbortController()
    void ask(hanging.signal)
  })
  window.on('responsive', () => hanging?.abort())
}
