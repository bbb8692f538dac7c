/** The application menu, kept in sync with the focused window's commands. */
import { BrowserWindow, Menu } from 'electron'
import {
  appCommandIds,
  type CommandId,
  globalCommandIds,
  isGlobalCommand,
  type PageCommandId,
  type SectionCommandId,
} from '../../node-core/contract/desktop/commands.ts'
import type { ShellInput } from '../../node-core/contract/desktop/shell.ts'
import type { Locks } from '../keys/locks.ts'
import type { Words } from '../messages/index.ts'
import type { ShellHandlers } from '../shell/dispatch.ts'
import type { Windows } from '../windows/windows.ts'
import { menuTemplate } from './template.ts'

type State = ShellInput<'commands.state'>

export interface Menus {
  readonly handlers: Pick<ShellHandlers<{ sender: Electron.WebContents }>, 'commands.state' | 'commands.do'>
  /** Rebuilds the menu, for example after a language, lock or focus change. */
  refresh(): void
}

export interface MenuDeps {
  readonly windows: Windows
  readonly words: () => Words
  readonly mac: boolean
  readonly locks: Pick<Locks, 'state' | 'lockWindows' | 'lockEverything'>
  /** Checks for updates and shows the result. */
  readonly lookForUpdates: () => void
}

export function createMenus({ windows, words, mac, locks, lookForUpdates }: MenuDeps): Menus {
  const states = new WeakMap<BrowserWindow, State>()
  let sections: State['sections'] = []
  let shown = ''

  /** The window that menu commands target. Undefined while quick capture has the focus. */
  const front = (): BrowserWindow | undefined => {
    const window = windows.latest()
    return [null, window].includes(BrowserWindow.getFocusedWindow()) ? window : undefined
  }
  const enabledNow = (): Set<string> => {
    const window = front()
    const locked = locks.state.is !== 'open'
    // Without a target window, global commands open one.
    const page = window ? (states.get(window)?.enabled ?? []) : [...globalCommandIds, ...sections.map(({ id }) => id)]
    // Disable renderer commands while locked, or they would run after unlocking.
    const enabled = new Set<string>([...appCommandIds, ...(locked ? [] : page)])
    if (!window?.webContents.navigationHistory.canGoBack()) enabled.delete('back')
    if (!window?.webContents.navigationHistory.canGoForward()) enabled.delete('forward')
    // Update results appear in Settings, which is unavailable while locked.
    if (locked) for (const id of ['lock', 'updates']) enabled.delete(id)
    if (locks.state.is === 'closed') enabled.delete('lock-everything')
    if (!window) for (const id of ['reload', 'zoom-in', 'zoom-out', 'zoom-reset']) enabled.delete(id)
    return enabled
  }
  const act = (id: CommandId | SectionCommandId) => {
    const window = front()
    switch (id) {
      case 'new-window':
        return void windows.open()
      case 'zoom-in':
        return windows.zoom(1)
      case 'zoom-out':
        return windows.zoom(-1)
      case 'zoom-reset':
        return windows.zoom(0)
      case 'lock':
        return locks.lockWindows()
      case 'lock-everything':
        return void locks.lockEverything()
      case 'updates':
        return lookForUpdates()
      case 'reload':
        return window?.webContents.reload()
      case 'back':
        return window?.webContents.navigationHistory.goBack()
      case 'forward':
        return window?.webContents.navigationHistory.goForward()
      default:
        windows.tell(windows.show(), { type: 'command', id: id satisfies PageCommandId | SectionCommandId })
    }
  }
  const make = () => {
    const enabled = enabledNow()
    const say = words()
    // Do not replace an unchanged menu, since it may be open.
    const next = JSON.stringify([say('menu.file'), [...enabled].sort(), sections])
    if (next === shown) return
    shown = next
    Menu.setApplicationMenu(Menu.buildFromTemplate(menuTemplate(say, { mac, enabled, sections }, act)))
  }

  windows.onOpened((window) => {
    window.on('focus', make)
    window.on('closed', make)
    window.webContents.on('did-navigate-in-page', make)
    window.webContents.on('did-navigate', () => {
      // A reloaded renderer has no open conversation. Keep only global commands until it reports its state.
      const state = states.get(window)
      if (state) states.set(window, { ...state, enabled: state.enabled.filter(isGlobalCommand) })
      make()
    })
    make()
  })
  make()
  return {
    handlers: {
      'commands.state': (state, { sender }) => {
        const window = BrowserWindow.fromWebContents(sender)
        if (!window) return
        states.set(window, state)
        if (state.sections.length > 0) sections = state.sections
        windows.listening(window)
        make()
      },
      'commands.do': ({ id }) => void act(id),
    },
    refresh: make,
  }
}
