// @ts-check
// Replacements for Electron’s own objects in its main process: dialogues, context menus, notifications and shortcuts of
// the system, which only a hand could use there, and what leads outside. Of all of it is kept what the app asked for.
'use strict'
const { dialog, globalShortcut, Menu, Notification, shell, Tray } = require('electron')

/**
 * Puts something in the place of a member of Electron's.
 * @param {object} owner
 * @param {Record<string, unknown>} members
 */
const replace = (owner, members) => {
  for (const [name, value] of Object.entries(members))
    Object.defineProperty(owner, name, { value, configurable: true, writable: true })
}

/** @type {{ what: string, details: unknown }[]} */
const records = []
const record = (/** @type {string} */ what, /** @type {unknown} */ details) => void records.push({ what, details })

/** @type {{ kind: string, options: unknown, answer: (value: unknown) => void }[]} */
const asked = []
/** @type {unknown[]} */
const answers = []
const ask =
  (/** @type {string} */ kind) =>
  (/** @type {unknown[]} */ ...args) => {
    const { signal, ...options } = /** @type {{ signal?: AbortSignal, cancelId?: number }} */ (args.at(-1))
    record(`dialog.${kind}`, options)
    if (answers.length > 0) return Promise.resolve(answers.shift())
    return new Promise((resolve) => {
      const one = { kind, options, answer: resolve }
      asked.push(one)
      signal?.addEventListener('abort', () => {
        if (asked.includes(one)) asked.splice(asked.indexOf(one), 1)
        resolve({ response: options.cancelId ?? 0, checkboxChecked: false })
      })
    })
  }
replace(dialog, {
  showMessageBox: ask('showMessageBox'),
  showOpenDialog: ask('showOpenDialog'),
  showSaveDialog: ask('showSaveDialog'),
  showMessageBoxSync(/** @type {unknown[]} */ ...args) {
    record('dialog.showMessageBoxSync', args.at(-1))
    return answers.length > 0 ? answers.shift() : 0
  },
  showErrorBox: (/** @type {string} */ title, /** @type {string} */ content) => record('dialog.showErrorBox', { title, content }),
})
replace(shell, {
  openExternal: async (/** @type {string} */ url) => record('shell.openExternal', url),
  openPath: async (/** @type {string} */ path) => record('shell.openPath', path) ?? '',
})
/** @type {Map<string, () => void>} */
const shortcuts = new Map()
replace(globalShortcut, {
  register: (/** @type {string} */ keys, /** @type {() => void} */ pressed) =>
    !shortcuts.has(keys) && shortcuts.set(keys, pressed) !== undefined,
  isRegistered: (/** @type {string} */ keys) => shortcuts.has(keys),
  unregister: (/** @type {string} */ keys) => void shortcuts.delete(keys),
  unregisterAll: () => shortcuts.clear(),
})

/** @type {{ menu: Electron.Menu, closed: () => void } | undefined} */
let open
const closeOpen = () => {
  const last = open
  open = undefined
  last?.menu.emit('menu-will-close')
  last?.closed()
}
replace(Menu.prototype, {
  /** @this {Electron.Menu} @param {Electron.PopupOptions} [options] */
  popup(options = {}) {
    open = { menu: this, closed: () => options.callback?.() }
    this.emit('menu-will-show')
  },
  closePopup: closeOpen,
})

/** @type {Set<Electron.Notification>} */
const notifications = new Set()
replace(Notification, { isSupported: () => true })
replace(Notification.prototype, {
  /** @this {Electron.Notification} */
  show() {
    notifications.add(this)
    const { title, body } = this
    record('Notification.show', { title, body })
    this.emit('show')
  },
  /** @this {Electron.Notification} */
  close() {
    if (notifications.delete(this)) this.emit('close')
  },
})

/** Each tray’s tooltip and menu, which Electron does not expose. @type {Map<Electron.Tray, { toolTip: string, menu: Electron.Menu | null }>} */
const trays = new Map()
const { setToolTip, setContextMenu } = Tray.prototype
const known = (/** @type {Electron.Tray} */ tray) => trays.get(tray) ?? { toolTip: '', menu: null }
replace(Tray.prototype, {
  /** @this {Electron.Tray} @param {string} toolTip */
  setToolTip(toolTip) {
    trays.set(this, { ...known(this), toolTip })
    setToolTip.call(this, toolTip)
  },
  /** @this {Electron.Tray} @param {Electron.Menu | null} menu */
  setContextMenu(menu) {
    trays.set(this, { ...known(this), menu })
    setContextMenu.call(this, menu)
  },
})

module.exports = {
  replace,
  records,
  asked,
  answers,
  shortcuts,
  context: { open: () => open?.menu, close: closeOpen },
  notifications,
  trays,
}
