/** Composition root of the desktop app: creates each component and passes it its dependencies. */
import { join } from 'node:path'
import { app, BrowserWindow, dialog, type IpcMainInvokeEvent, ipcMain, session, shell } from 'electron'
import type { Start } from '../node-core/contract/desktop/desktop.ts'
import type { ShellEvent } from '../node-core/contract/desktop/shell.ts'
import { shellChannels } from '../node-core/contract/desktop/shell-names.ts'
import { createBackupCheck } from './backups/check.ts'
import { createCapture } from './capture/capture.ts'
import { createKeyring, type RandomBytes } from './keys/index.ts'
import { electronKeyringDeps } from './keys/system.ts'
import { appLogin } from './lifetime/app-login.ts'
import { createComputerHandlers, toNodeStatus } from './lifetime/computer.ts'
import type { LaunchQueue, LaunchRequest } from './lifetime/launch-queue.ts'
import { createLifetime } from './lifetime/lifetime.ts'
import { hasTrayHost } from './lifetime/linux.ts'
import { electronSystemMonitor } from './lifetime/machine.ts'
import { createNetwork } from './lifetime/network.ts'
import { createComputerSettings } from './lifetime/settings.ts'
import { reportWindows } from './lifetime/window-reports.ts'
import { createWorkPolicyController } from './lifetime/work-policy.ts'
import { createFiles } from './links/files.ts'
import { createLinks } from './links/links.ts'
import { createContextMenus } from './menus/context-menus.ts'
import { createMenus } from './menus/menus.ts'
import { wordsFor } from './messages/index.ts'
import { handleAppRequest } from './node/app-protocol.ts'
import { withCancellation } from './node/cancellation.ts'
import { createCrashReports } from './node/crash-reports.ts'
import { forkNode } from './node/fork.ts'
import { type ScheduleTimeout, superviseNode } from './node/node-process.ts'
import { answerProxyQuestion } from './node/system-proxy.ts'
import { notifyOfNewVersion } from './notifications/new-version.ts'
import { createNotifications } from './notifications/notifications.ts'
import { createNoticeSettings } from './notifications/settings.ts'
import { notifyOnNodeStop } from './notifications/stops.ts'
import { argumentsOf } from './options.ts'
import { createPreferences } from './preferences/preferences.ts'
import { createPrinting } from './printing/pdf.ts'
import { dispatchShellCall, type ShellHandlers } from './shell/dispatch.ts'
import { isTrustedSender } from './shell/sender.ts'
import { createSpelling } from './spelling/spelling.ts'
import { createTray } from './tray/tray.ts'
import { createAppUpdates } from './updates/create.ts'
import { restartPreservesState } from './updates/idle.ts'
import { restartFile } from './updates/restart.ts'
import { createDrafts } from './windows/drafts.ts'
import { guardSession } from './windows/guards.ts'
import { createLoadReports } from './windows/load-reports.ts'
import { startNetworkProbe } from './windows/network-probe.ts'
import { scheme } from './windows/policy.ts'
import { recover } from './windows/recovery.ts'
import { guardUnsavedChanges } from './windows/unsaved-changes.ts'
import { createWindow } from './windows/window.ts'
import { createWindows } from './windows/windows.ts'

const out = join(import.meta.dirname, '..')

/** System services supplied by the entry point. */
export interface SystemServices {
  /** Milliseconds since 1970. */
  now(): number
  random: RandomBytes
  /** Environment variables at launch. */
  readonly environment: Readonly<Record<string, string | undefined>>
  /** Relaunches the app after it exits, passing on launch requests that arrived during shutdown. */
  restart(late: readonly LaunchRequest[]): void
}

/**
 * Starts the node, and opens a window if the launch request asks for one.
 * @param options the node's options
 * @param first this launch's request; later ones arrive through `handover`
 */
export function createApp(
  options: Omit<Start, 'type'>,
  first: LaunchRequest,
  handover: LaunchQueue,
  machine: SystemServices,
): void {
  const { now, random, environment, restart } = machine
  const reports = createCrashReports(join(app.getPath('userData'), 'crash-reports'), {
    version: app.getVersion(),
    system: `${process.platform} ${process.arch}`,
  })
  // A monitor records the error without changing how Electron handles it.
  process.on('uncaughtExceptionMonitor', ({ stack = '' }) =>
    reports.write({ what: 'app', at: now(), code: 1, ran: null, ready: true, words: stack }),
  )
  const system = electronKeyringDeps(() => words())
  const keyring = createKeyring({
    folder: app.getPath('userData'),
    store: options.data ?? environment['VIVIM_DATA'] ?? '',
    random,
    ...system,
    start: (keys) =>
      superviseNode({
        fork: () => forkNode(join(out, 'node/child.js')),
        options: async () => ({ ...options, ...(await keys.gather()) }),
        onMessage: (message, reply) =>
          message.type === 'proxy' ? void answerProxyQuestion(message, reply) : keys.onMessage(message, reply),
        later,
        now,
        onCrash: (crash) => reports.write({ what: 'node', ...crash }),
      }),
  })
  const { node } = keyring
  // An in-memory session, so that no displayed content is written to a browser profile.
  const memory = session.fromPartition('window')
  guardSession(memory)
  const endpoints = { address: keyring.address, refused: node.refused }
  const ui = { folder: join(out, 'renderer'), probe: startNetworkProbe() }
  memory.protocol.handle(
    scheme,
    withCancellation((request, signal) => handleAppRequest(request, ui, endpoints, fetch, signal)),
  )

  const kept = (name: string) => join(app.getPath('userData'), name)
  const preferences = createPreferences(kept('preferences.json'), (text) => {
    for (const { webContents } of BrowserWindow.getAllWindows())
      webContents.send(shellChannels.event, { type: 'preferences', text } satisfies ShellEvent)
  })
  const words = () => wordsFor([...(preferences.language ? [preferences.language] : []), ...app.getPreferredSystemLanguages()])

  const windows = createWindows({
    file: kept('windows.json'),
    create: (state, unseen) => createWindow(memory, state, unseen),
    later,
  })
  const stayed = () => {
    windows.stayed()
    updates.stayed()
  }
  const locked = () => keyring.locks.state.is !== 'open'
  // Require a ready node: one that kept crashing may never have verified the passphrase.
  const drafts = createDrafts(() => !locked() && node.state.state === 'ready')
  const contextMenu = createContextMenus({ windows, words })
  /** Attaches the handlers that every window needs. */
  const care = (window: BrowserWindow) => {
    recover(window, { words, now })
    guardUnsavedChanges(window, { words, locked, stayed, withheld: drafts.withheld, shuttingDown: () => lifetime.shuttingDown })
    contextMenu(window)
  }
  windows.onOpened(care)
  const menus = createMenus({
    windows,
    words,
    mac: process.platform === 'darwin',
    locks: keyring.locks,
    lookForUpdates() {
      updates.look()
      windows.show('/settings/status')
    },
  })
  preferences.onLanguage(menus.refresh)
  const files = createFiles({ node, windows, words })
  reportWindows(windows, reports, now)
  const loads = createLoadReports({ windows, node, keys: keyring.state, later })

  const choices = createComputerSettings(kept('computer.json'))
  const pacing = createWorkPolicyController(node, choices, electronSystemMonitor(environment['DBUS_SYSTEM_BUS_ADDRESS']), later)
  const trayHost = async () => process.platform !== 'linux' || (await hasTrayHost(environment['DBUS_SESSION_BUS_ADDRESS']))
  const notices = createNoticeSettings(kept('notifications.json'))
  const lifetime = createLifetime({
    node,
    choices,
    words,
    handover,
    restart(late) {
      if (!updates.startLate(late)) restart(late)
    },
    end: () => updates.end(),
    unseen: first.show === 'nothing',
    tray: trayHost,
    quiet: () => notices.current.quiet,
    onShown: (listener) => windows.onOpened((window) => window.once('show', listener)),
    stays: windows.prepare,
    show: windows.show,
    mayStop: keyring.mayStop,
    stayed,
  })
  const tray = createTray({
    node,
    pacing,
    words,
    later,
    send: fetch,
    pictures: join(out, 'main/tray'),
    quit: () => app.quit(),
    titles: () => choices.now.trayTitles,
    show: (path) => void windows.show(path),
    approached: windows.prepare,
    locks: keyring.locks,
    search: () => windows.tell(windows.show(), { type: 'command', id: 'palette' }),
  })
  preferences.onLanguage(tray.refresh)
  choices.on(tray.refresh)
  keyring.locks.on(tray.refresh)
  keyring.locks.on(menus.refresh)
  node.on((state) => {
    for (const window of windows.all()) windows.tell(window, { type: 'node', currentState: toNodeStatus(state) })
  })
  notifyOnNodeStop({ node, words, quiet: () => notices.current.quiet, show: () => windows.show() })
  const computer = createComputerHandlers({
    choices,
    reports,
    node,
    tray: trayHost,
    quit: () => app.quit(),
    login: appLogin(environment, argumentsOf(options)),
    knowsMetered: () => pacing.knowsMetered,
    // The AppImage launcher passes this flag if the system cannot provide a sandbox.
    sandbox: !process.argv.includes('--no-sandbox'),
    openFolder: (path) => void shell.openPath(path),
  })

  const announce = notifyOfNewVersion({ words, quiet: () => notices.current.quiet, show: () => windows.show('/settings/status') })
  const updates = createAppUpdates({
    file: kept('updates.json'),
    restart: kept(restartFile),
    environment,
    options,
    node,
    unattended: () => restartPreservesState({ typed: keyring.typed(), paused: pacing.paused, lock: keyring.locks.state }),
    windowOpen: () => BrowserWindow.getAllWindows().some((window) => !windows.isSpare(window)),
    later,
    now,
    tell: (state) => {
      announce(state)
      for (const window of windows.all()) windows.tell(window, { type: 'updates', state })
    },
  })

  const capture = createCapture({
    file: kept('capture.json'),
    wayland: process.platform === 'linux' && (environment['WAYLAND_DISPLAY'] ?? '') !== '',
    create: (state) => createWindow(memory, state),
    care(window) {
      care(window)
      window.on('focus', menus.refresh)
    },
  })

  const handlers: ShellHandlers<IpcMainInvokeEvent> = {
    ...preferences.handlers,
    ...drafts.handlers,
    ...menus.handlers,
    ...files.handlers,
    ...capture.handlers,
    ...keyring.handlers,
    ...updates.handlers,
    ...computer,
    ...createNetwork({ node: { ...node, address: keyring.address }, words }),
    ...createBackupCheck({ node: { ...node, address: keyring.address }, chooseBackup: system.chooseBackup }),
    ...createPrinting({ words }),
    ...createSpelling(kept('spelling.json'), memory),
    ...createNotifications({ settings: notices, node, windows, words, later, send: fetch }),
  }
  ipcMain.handle(shellChannels.call, (event, name: unknown, input: unknown) => {
    // The UI asks for this once it has rendered, whether or not the library is locked.
    if (name === 'keys.state' && isTrustedSender(event)) loads.loaded(event.sender)
    return dispatchShellCall(handlers, event, name, input)
  })

  const follow = createLinks({ windows, files, words })
  const take = (handed: LaunchRequest) => {
    const shown = handed.show === 'library' ? windows.show() : undefined
    if (handed.reportTo) loads.report(handed.reportTo, shown?.webContents)
    if (handed.show === 'capture') capture.open()
    follow(handed)
    if (handed.data !== undefined && handed.data !== (options.data ?? environment['VIVIM_DATA']))
      void dialog.showMessageBox({
        message: words()('start.other'),
        detail: words()('start.other.text', { folder: handed.data }),
      })
  }
  take(first)
  handover.take(take)
}

const later: ScheduleTimeout = (milliseconds, work) => {
  const timer = setTimeout(work, milliseconds)
  return () => clearTimeout(timer)
}
