// @ts-check
// The first module in the real Electron's main process (`electron -r inside.cjs APP`): what a test can see of the app there
// and do to it, by the names of `controls.ts`. `launch-electron.ts` starts it; JavaScript, because Electron reads it as it is.
'use strict'
const { connect } = require('node:net')
const { createInterface } = require('node:readline')
const { setTimeout } = require('node:timers/promises')
const { app, BrowserWindow, Menu, powerMonitor, safeStorage } = require('electron')
const { answers, asked, context, notifications, records, replace, shortcuts, trays } = require('./in-front.cjs')

/** @typedef {import('./controls.ts').Controls} Drives */
/** @typedef {import('./controls.ts').ShownItem} ShownItem */

/** When the app's first line is run. */
const startedAt = performance.timeOrigin + performance.now()
/** @type {{ port: number, storage: string, languages: string[], script?: string }} */
const given = JSON.parse(process.env['VIVIM_DRIVEN'] ?? '')
delete process.env['VIVIM_DRIVEN']
// The app's arguments begin as if this file were not there.
if (process.argv[1] === '-r') process.argv.splice(1, 2)

const switches = [
  'disable-background-timer-throttling',
  'disable-backgrounding-occluded-windows',
  'disable-renderer-backgrounding',
]
for (const name of switches) app.commandLine.appendSwitch(name)
app.commandLine.appendSwitch('remote-debugging-port', '0')
app.commandLine.appendSwitch('lang', given.languages[0])

replace(app, { getPreferredSystemLanguages: () => given.languages })
if (process.platform === 'linux')
  replace(safeStorage, { getSelectedStorageBackend: () => (given.storage === 'unavailable' ? 'unknown' : given.storage) })

const { script } = given
if (script !== undefined)
  app.on('web-contents-created', async (_, { debugger: devTools }) => {
    if (!devTools.isAttached()) devTools.attach()
    await devTools.sendCommand('Page.enable')
    await devTools.sendCommand('Page.addScriptToEvaluateOnNewDocument', { source: script })
  })

/** @returns {ShownItem[]} */
const shownItems = (/** @type {Electron.Menu} */ { items }) =>
  items.map(({ id, label, type, role, accelerator, enabled, visible, checked, sublabel, submenu }) => {
    const inner = submenu ? shownItems(submenu) : undefined
    return { id, label, type, role, accelerator: accelerator ?? null, enabled, visible, checked, sublabel, items: inner }
  })

/** Clicks the item that labels, ids or roles lead to; one that a person could not click is an error. */
const click = (/** @type {Electron.Menu | null | undefined} */ menu, /** @type {readonly string[]} */ path) => {
  let items = menu?.items ?? []
  for (const [place, name] of path.entries()) {
    const found = items.find((item) => item.visible && [item.id, item.label, item.role].includes(name))
    if (!found?.enabled) throw new Error(`The menu has no “${path.slice(0, place + 1).join(' → ')}” that can be clicked.`)
    const window = BrowserWindow.getFocusedWindow() ?? BrowserWindow.getAllWindows()[0]
    if (place === path.length - 1) found.click({ triggeredByAccelerator: false }, window, window?.webContents)
    else items = found.submenu?.items ?? []
  }
}

/**
 * @template T
 * @param {Iterable<T>} all
 * @param {number} place
 */
const nth = (all, place) => {
  const found = [...all].at(place)
  if (!found) throw new Error(`There is none at ${place}.`)
  return found
}
const windowOf = (/** @type {number} */ id) => {
  const found = BrowserWindow.fromId(id)
  if (!found) throw new Error(`There is no window ${id}.`)
  return found
}
/** The DevTools target of a window's page, which in the stand-in may not exist yet. */
const targetOf = async (/** @type {Electron.BrowserWindow} */ { webContents }) => {
  for (;;) {
    const target = webContents.getOrCreateDevToolsTargetId()
    if (target) return target
    await setTimeout(10)
  }
}
const modeOf = (/** @type {Electron.BrowserWindow} */ window) =>
  window.isFullScreen() ? 'fullscreen' : window.isMaximized() ? 'maximized' : window.isMinimized() ? 'minimized' : 'normal'

/** @satisfies {{ [Name in keyof Drives]?: (...args: Parameters<Drives[Name]>) => unknown }} */
const controls = {
  startedAt: () => startedAt,
  // Electron's browser is part of the app.
  browserTook: () => 0,
  windows: () =>
    Promise.all(
      BrowserWindow.getAllWindows()
        .sort((a, b) => a.id - b.id)
        .map(async (window) => ({
          id: window.id,
          target: await targetOf(window),
          url: window.webContents.getURL(),
          title: window.getTitle(),
          visible: window.isVisible(),
          focused: window.isFocused(),
          bounds: window.getBounds(),
          mode: modeOf(window),
          alwaysOnTop: window.isAlwaysOnTop(),
          zoom: window.webContents.getZoomLevel(),
          crashed: window.webContents.isCrashed(),
        })),
    ),
  utilities: () =>
    app
      .getAppMetrics()
      .flatMap(({ type, name = '', pid }) => (type === 'Utility' && name === 'VIVIM node' ? [{ name, pid }] : [])),
  records: () => records,
  focusWindow: (id) => windowOf(id).focus(),
  closeWindow: (id) => windowOf(id).close(),
  placeWindow: (id, bounds) => windowOf(id).setBounds(bounds),
  maximizeWindow: (id) => windowOf(id).maximize(),
  minimizeWindow: (id) => windowOf(id).minimize(),
  crashRenderer: (id) =>
    new Promise((resolve) => {
      const { webContents } = windowOf(id)
      webContents.once('render-process-gone', () => resolve(undefined))
      webContents.forcefullyCrashRenderer()
    }),
  /** Drags files over the page and drops them, as DevTools can. */
  async dropFiles(id, { x, y }, files) {
    const { debugger: devTools } = windowOf(id).webContents
    if (!devTools.isAttached()) devTools.attach()
    const data = { items: [], files, dragOperationsMask: 1 }
    for (const type of ['dragEnter', 'dragOver', 'drop'])
      await devTools.sendCommand('Input.dispatchDragEvent', { type, x, y, data })
  },
  tellApp(name, ...args) {
    let prevented = false
    Reflect.apply(app.emit, app, [name, { preventDefault: () => (prevented = true) }, ...args])
    return prevented
  },
  menu: () => {
    const menu = Menu.getApplicationMenu()
    return menu && shownItems(menu)
  },
  clickMenu: (path) => click(Menu.getApplicationMenu(), path),
  contextMenu: () => {
    const menu = context.open()
    return menu ? shownItems(menu) : null
  },
  clickContextMenu(path) {
    click(context.open(), path)
    context.close()
  },
  closeContextMenu: context.close,
  trays: () =>
    [...trays.values()].map(({ toolTip, menu }) => ({ title: '', toolTip, image: null, menu: menu && shownItems(menu) })),
  clickTray: (place, event) => void nth(trays.keys(), place).emit(event, {}, {}, {}),
  clickTrayMenu: (place, path) => click(nth(trays.values(), place).menu, path),
  notifications: () => [...notifications].map(({ title, body, actions }) => ({ title, body, actions })),
  clickNotification: (place) => void nth(notifications, place).emit('click', {}),
  dialogs: () => asked.map(({ kind, options }) => ({ kind, options })),
  answerDialog: (value) => {
    nth(asked, 0)
    asked.shift()?.answer(value)
  },
  answerNextDialog: (value) => void answers.push(value),
  power: (event) => powerMonitor.emit(event),
  shortcuts: () => [...shortcuts.keys()],
  pressShortcut: (accelerator) => shortcuts.get(accelerator)?.(),
}

// One line is one message: first the names of all controls, then an answer for each call.
const channel = connect(given.port, '127.0.0.1')
const say = (/** @type {object} */ message) => channel.write(`${JSON.stringify(message)}\n`)
say({ controls: Object.keys(controls) })
const lines = createInterface(channel)
lines.on('line', async (line) => {
  const { id, name, args } = JSON.parse(line)
  try {
    if (name === 'quit') app.quit()
    else say({ id, value: await Reflect.get(controls, name)(...args) })
  } catch (error) {
    say({ id, error: String(error) })
  }
})
for (const one of [channel, lines]) one.on('error', () => undefined)
// Without its test nobody would end it.
channel.on('close', () => app.exit(1))
