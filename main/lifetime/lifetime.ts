/** From the last window to the app's end: it stays where it can be seen, and whatever ends it, the store is closed first. */
import { app, BrowserWindow, dialog, Notification, powerMonitor } from 'electron'
import type { Words } from '../messages/index.ts'
import type { NodeProcess } from '../node/node-process.ts'
import { afterLastWindow, askBeforeQuit } from './closing.ts'
import type { LaunchQueue, LaunchRequest } from './launch-queue.ts'
import type { ComputerSettingsStore } from './settings.ts'

export interface LifetimeDeps {
  /** Whether the app was started to go on without a window. */
  readonly unseen: boolean
  readonly node: Pick<NodeProcess, 'stop'>
  readonly choices: ComputerSettingsStore
  readonly words: () => Words
  /** Whether something shows the tray's picture. */
  tray(): Promise<boolean>
  /** Whether the person wants no notifications. */
  quiet(): boolean
  /** Calls `listener` with each window of the library that is shown from now on. */
  onShown(listener: () => void): void
  /** Brings a window to the front, or opens one. */
  show(): unknown
  /** The person's answer whether the node may end; undefined where there is nothing to ask. */
  mayStop(): Promise<boolean> | undefined
  /** Told when a person who wanted to quit does not. */
  stayed(): void
  /** Told when the app goes on after its last window. */
  stays(): void
  readonly handover: LaunchQueue
  /** Has the app started again once it has ended, with what came too late for this run. */
  restart(late: readonly LaunchRequest[]): void
  /** Has the app quit once more, now that its store is closed. */
  end(): void
}

export interface Lifetime {
  /** The system ends, and waits for nobody's answer. */
  readonly shuttingDown: boolean
}

export function createLifetime(parts: LifetimeDeps): Lifetime {
  const { unseen, node, choices, words, tray, quiet, onShown, show, stays, handover, restart, end, mayStop, stayed } = parts
  app.on('activate', () => handover.give({ files: [], links: [], show: 'library' }))
  /** Whether there was one since the last time that none was left; who starts the app by quick capture had nothing running. */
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

  /** That the app goes on without a window is said one time. */
  function tellOnce(): void {
    if (choices.now.toldOfTray || quiet() || !Notification.isSupported()) return
    choices.change({ toldOfTray: true })
    const say = words()
    const notification = new Notification({ title: say('tray.stays'), body: say('tray.stays.text') })
    notification.on('click', () => void show())
    notification.show()
  }

  let ending: 'closes' | 'closed' | undefined
  let shuttingDown = false
  askBeforeQuit(app, { mayStop: () => (shuttingDown ? undefined : mayStop()), stayed })
  app.on('will-quit', (event) => {
    if (ending === 'closed') return
    event.preventDefault()
    if (ending) return
    ending = 'closes'
    // Who starts the app while its store closes finds it running still, and on its way out.
    const late: LaunchRequest[] = []
    handover.take((handed) => void late.push(handed))
    void node.stop().then(() => {
      ending = 'closed'
      if (late.length > 0 && !shuttingDown) restart(late)
      // Without a node that runs this is still inside the event, where Electron takes no second quit (electron/electron#33643).
      setImmediate(end)
    })
  })
  // The system waits a while for those who ask it to.
  powerMonitor.on('shutdown', (...[event]: unknown[]) => {
    shuttingDown = true
    // Electron gives an event to say so by, which its types leave out.
    if (event instanceof Object && 'preventDefault' in event && typeof event.preventDefault === 'function') event.preventDefault()
    app.quit()
  })
  // Windows ends a session without asking any more: the store gets what time there is.
  app.on('browser-window-created', (_, window) => {
    window.on('session-end', () => void node.stop())
  })
  return {
    get shuttingDown() {
      return shuttingDown
    },
  }
}
