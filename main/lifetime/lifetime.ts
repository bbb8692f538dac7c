/** Handles the last window closing and app shutdown. The store is always closed before the app exits. */
import { app, BrowserWindow, dialog, Notification, powerMonitor } from 'electron'
import type { Words } from '../messages/index.ts'
import type { NodeProcess } from '../node/node-process.ts'
import { createNotification } from '../notifications/native.ts'
import { afterLastWindow, askBeforeQuit } from './closing.ts'
import type { LaunchQueue, LaunchRequest } from './launch-queue.ts'
import type { ComputerSettingsStore } from './settings.ts'

export interface LifetimeDeps {
  /** Whether the app was launched hidden. */
  readonly unseen: boolean
  readonly node: Pick<NodeProcess, 'onMessage' | 'stop'>
  readonly choices: ComputerSettingsStore
  readonly words: () => Words
  /** Whether a system tray is available. */
  tray(): Promise<boolean>
  /** Whether notifications are turned off. */
  quiet(): boolean
  /** Calls `listener` when a library window is first shown. */
  onShown(listener: () => void): void
  /** Brings a window to the front, or opens one. */
  show(): unknown
  /** Asks the user whether the node may stop. Returns undefined if no confirmation is needed. */
  mayStop(): Promise<boolean> | undefined
  /** Called when the user cancels quitting. */
  stayed(): void
  /** Called when the app keeps running after its last window closes. */
  stays(): void
  readonly handover: LaunchQueue
  /** Relaunches the app after it exits, passing on launch requests that arrived during shutdown. */
  restart(late: readonly LaunchRequest[]): void
  /** Finishes quitting once the store is closed. */
  end(): void
}

export interface Lifetime {
  /** True during OS shutdown, when prompts must be skipped. */
  readonly shuttingDown: boolean
}

export function createLifetime(parts: LifetimeDeps): Lifetime {
  const { unseen, node, choices, words, tray, quiet, onShown, show, stays, handover, restart, end, mayStop, stayed } = parts
  app.on('activate', () => handover.give({ files: [], links: [], show: 'library' }))
  /** Whether a library window was shown since all windows last closed. A launch for quick capture also counts. */
  let ordinary = !unseen
  onShown(() => {
    ordinary = true
  })
  app.on('window-all-closed', () => void afterwards())

  async function afterwards(): Promise<void> {
    const { platform } = process
    const { whenClosed } = choices.now
    const there = await tray()
    if (BrowserWindow.getAllWindows().length > 0) return
    const closed = ordinary
    ordinary = false
    switch (afterLastWindow({ platform, tray: there, ordinary: closed, whenClosed })) {
      case 'quit':
        return app.quit()
      case 'ask':
        return await ask()
      case 'stay':
        if (!closed) return
        stays()
        if (there && platform !== 'darwin') tellOnce()
    }
  }

  async function ask(): Promise<void> {
    const say = words()
    const { response, checkboxChecked } = await dialog.showMessageBox({
      type: 'question',
      message: say('closed.title'),
      detail: say('closed.text'),
      buttons: [say('closed.stay'), say('closed.quit')],
      defaultId: 0,
      cancelId: 1,
      checkboxLabel: say('closed.always'),
    })
    if (checkboxChecked) choices.change({ whenClosed: response === 0 ? 'stay' : 'quit' })
    if (response === 1) app.quit()
    else stays()
  }

  /** Notifies the user, once only, that the app is still running in the tray. */
  function tellOnce(): void {
    if (choices.now.toldOfTray || quiet() || !Notification.isSupported()) return
    choices.change({ toldOfTray: true })
    const say = words()
    const notification = createNotification({ title: say('tray.stays'), body: say('tray.stays.text') })
    notification.on('click', () => void show())
    notification.show()
  }

  let ending: 'closes' | 'closed' | undefined
  let shuttingDown = false
  const stopped = new AbortController()
  /** The node keeps sending while the question is open, and the app quits by itself once nothing is left. */
  async function offerToFinish(count: number): Promise<void> {
    const say = words()
    const { response } = await dialog.showMessageBox({
      type: 'question',
      message: say('notice.unsent', { count: String(count) }),
      detail: say('finish.text'),
      buttons: [say('finish.wait'), say('finish.quit')],
      defaultId: 0,
      cancelId: 0,
      signal: stopped.signal,
    })
    if (response === 1) await node.stop()
  }
  node.onMessage((message) => {
    if (message.type === 'still-sending') void offerToFinish(message.count)
    if (message.type !== 'unsent' || !ending || quiet() || !Notification.isSupported()) return
    const say = words()
    createNotification({ title: say('notice.unsent', { count: String(message.count) }), body: say('notice.unsent.text') }).show()
  })
  askBeforeQuit(app, { mayStop: () => (shuttingDown ? undefined : mayStop()), stayed })
  app.on('will-quit', (event) => {
    if (ending === 'closed') return
    event.preventDefault()
    if (ending) return
    ending = 'closes'
    // A launch during shutdown reaches this exiting instance, so collect its request for a relaunch.
    const late: LaunchRequest[] = []
    handover.take((handed) => {
      late.push(handed)
      // The next start sends what is left.
      void node.stop()
    })
    void node.stop({ mayFinish: !shuttingDown }).then(() => {
      stopped.abort()
      ending = 'closed'
      if (late.length > 0 && !shuttingDown) restart(late)
      // With no running node this is still inside the event, where Electron ignores a second quit (electron/electron#33643).
      setImmediate(end)
    })
  })
  // Ask the OS to delay shutdown while the store closes.
  powerMonitor.on('shutdown', (...[event]: unknown[]) => {
    shuttingDown = true
    // Electron passes an event that its type definitions omit.
    if (event instanceof Object && 'preventDefault' in event && typeof event.preventDefault === 'function') event.preventDefault()
    if (ending) void node.stop()
    app.quit()
  })
  // On Windows, the end of a session cannot be delayed. Close the store in the time left.
  app.on('browser-window-created', (_, window) => {
    window.on('session-end', () => void node.stop())
  })
  return {
    get shuttingDown() {
      return shuttingDown
    },
  }
}
