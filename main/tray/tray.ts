/** The system tray icon, tooltip and menu. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Menu, type MenuItemConstructorOptions, nativeImage, Tray } from 'electron'
import type { Locks } from '../keys/locks.ts'
import type { WorkPolicyController } from '../lifetime/work-policy.ts'
import type { Words } from '../messages/index.ts'
import type { NodeProcess, ScheduleTimeout } from '../node/node-process.ts'
import { type TrayAction, type TrayItem, trayMenu } from './menu.ts'
import { trayState } from './state.ts'
import { createWatch } from './watch.ts'

export interface TrayDeps {
  readonly node: Pick<NodeProcess, 'address' | 'on' | 'state' | 'start'>
  readonly pacing: WorkPolicyController
  readonly words: () => Words
  readonly send: typeof fetch
  readonly later: ScheduleTimeout
  /** The icon folder. */
  readonly pictures: string
  /** Whether to show conversation titles in the menu. */
  titles(): boolean
  readonly locks: Pick<Locks, 'state' | 'lockWindows' | 'lockEverything'>
  /** Focuses or opens a window and navigates to `path`. */
  show(path?: string): void
  /** Focuses or opens a window and starts a search. */
  search(): void
  /** Called on hover, if the platform reports it, to prepare for a click. */
  approached(): void
  quit(): void
}

export interface AppTray {
  /** Updates the tray, for example after a language or settings change. */
  refresh(): void
}

/**
 * macOS tints template icons. Elsewhere the panel colour is unknown (GNOME's is black even in light mode), so use an
 * outline.
 */
const variant = process.platform === 'darwin' ? 'template' : 'outlined'

export function createTray(parts: TrayDeps): AppTray {
  const { node, pacing, words, send, later, pictures, titles, locks, show, search, approached, quit } = parts
  const watch = createWatch({ node, send, later, titles, onChange: () => refresh() })
  let shown = ''
  let tray: Tray | undefined

  const act = (action: TrayAction) => {
    switch (action.do) {
      case 'show':
        return show(action.path)
      case 'search':
        return search()
      case 'pause':
        return pacing.pause(true)
      case 'go-on':
        return pacing.pause(false)
      case 'again':
        return node.start()
      case 'lock':
        return locks.lockWindows()
      case 'lock-everything':
        return void locks.lockEverything()
      case 'quit':
        return quit()
    }
  }
  const entry = ({ id, label, action }: TrayItem): MenuItemConstructorOptions => {
    if (label === undefined) return { type: 'separator' }
    return { ...(id && { id }), label, enabled: action !== undefined, ...(action && { click: () => act(action) }) }
  }
  function refresh(): void {
    const say = words()
    const locked = locks.state.is !== 'open'
    const { view } = watch
    const facts = { node: node.state, locked, paused: pacing.paused, view, titles: titles() }
    const state = trayState(facts)
    const items = trayMenu(say, state, {
      paused: pacing.paused,
      syncs: (view?.nodes.length ?? 0) > 0,
      lockable: locks.state.is !== 'closed' && node.state.state === 'ready',
    })
    const picture = `${state.picture}-${variant}`
    const line = `VIVIM${state.unread > 0 ? ` (${state.unread})` : ''} · ${say(`tray.line.${state.line}`)}`
    // Do not replace an unchanged menu, since it may be open.
    const next = JSON.stringify([picture, line, items])
    if (next === shown) return
    shown = next
    const image = pictureAt(join(pictures, `${picture}.png`))
    if (tray) tray.setImage(image)
    else tray = create(image)
    tray.setToolTip(line)
    if (process.platform === 'darwin') tray.setTitle(state.unread > 0 ? String(state.unread) : '')
    tray.setContextMenu(Menu.buildFromTemplate(items.map(entry)))
  }
  function create(image: Electron.NativeImage): Tray {
    const made = new Tray(image)
    // On macOS a click opens the menu. Elsewhere it opens the window, and a right click opens the menu.
    if (process.platform !== 'darwin') made.on('click', () => show())
    made.on('mouse-enter', () => {
      watch.look()
      approached()
    })
    return made
  }

  node.on(refresh)
  pacing.on(refresh)
  refresh()
  return { refresh }
}

function pictureAt(path: string): Electron.NativeImage {
  if (process.platform !== 'darwin') return nativeImage.createFromPath(path)
  // The 36-pixel icon is 18 points on a Retina display.
  const image = nativeImage.createFromBuffer(readFileSync(path), { scaleFactor: 2 })
  image.setTemplateImage(true)
  return image
}
